find_package(nlohmann_json 3.11 REQUIRED)

shoal_test(test_unit_host_command LABEL unit
  SOURCES
    arguments_test.cpp
    client_commands_test.cpp
    cluster_text_test.cpp
    json_line_test.cpp
    json_log_test.cpp
    letter_index_test.cpp
    source_commands_test.cpp
    source_watcher_test.cpp
    status_text_test.cpp
    strategy_commands_test.cpp
    text_table_test.cpp
    token_commands_test.cpp
    top_view_test.cpp
    usage_test.cpp
  LINKS shoal_command shoal_http shoal_routes nlohmann_json::nlohmann_json
)
add_dependencies(test_unit_host_command shoal test_module_misbehaving)

shoal_test(test_unit_host_scaffold LABEL unit SOURCES scaffold/project_text_test.cpp LINKS shoal_scaffold)

set(scripts application_commands live module_commands)
if(NOT SHOAL_SANITIZER)  # it starts shoal some hundred times
  list(APPEND scripts completion)
endif()
foreach(name ${scripts})
  add_test(NAME test_unit_host_command.${name}
           COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_${name}.py)
  set_tests_properties(test_unit_host_command.${name} PROPERTIES
    LABELS unit TIMEOUT 240
    ENVIRONMENT
      "SHOAL_BINARY=$<TARGET_FILE:shoal>;SHOAL_SCRIPTED_SERVER=$<TARGET_FILE:management_scripted_server>")
endforeach()
