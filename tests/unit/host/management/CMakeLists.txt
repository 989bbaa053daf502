find_package(nlohmann_json 3.11 REQUIRED)

shoal_test(test_unit_host_management LABEL unit
  SOURCES
    access_test.cpp
    activity_meter_test.cpp
    application_routes_test.cpp
    body_codec_test.cpp
    call_routes_test.cpp
    call_counter_test.cpp
    call_openapi_test.cpp
    captured_turns_test.cpp
    cluster_routes_test.cpp
    coordinator_routes_test.cpp
    dead_letter_routes_test.cpp
    edit_routes_test.cpp
    history_test.cpp
    idempotency_key_test.cpp
    json_codec_test.cpp
    json_patch_test.cpp
    json_text_test.cpp
    metrics_test.cpp
    metrics_text_test.cpp
    module_routes_test.cpp
    openapi_test.cpp
    overview_routes_test.cpp
    percent_test.cpp
    problem_test.cpp
    request_guard_test.cpp
    routes_test.cpp
    shard_routes_test.cpp
    status_json_test.cpp
    timeline_test.cpp
    token_file_test.cpp
    why_route_test.cpp
  THREADED
    answer_queue_test.cpp
    event_stream_test.cpp
    http_client_test.cpp
    member_calls_test.cpp
    server_access_test.cpp
    server_limits_test.cpp
    server_stop_test.cpp
    server_test.cpp
  LINKS shoal_management nlohmann_json::nlohmann_json
)
target_include_directories(test_unit_host_management SYSTEM PRIVATE ${MOODYCAMEL_INCLUDE_DIR})

add_executable(management_scripted_server scripted_server.cpp)
target_link_libraries(management_scripted_server PRIVATE shoal_management shoal_options)
shoal_precompiled(management_scripted_server libraries)
add_test(NAME test_unit_host_management.openapi_responses
         COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_openapi.py)
set_tests_properties(test_unit_host_management.openapi_responses PROPERTIES
  LABELS unit TIMEOUT 120 SKIP_RETURN_CODE 77
  ENVIRONMENT "SHOAL_SCRIPTED_SERVER=$<TARGET_FILE:management_scripted_server>")
add_test(NAME test_unit_host_management.reference
         COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/http_reference.py)
set_tests_properties(test_unit_host_management.reference PROPERTIES
  LABELS unit TIMEOUT 120 ENVIRONMENT "SHOAL_SCRIPTED_SERVER=$<TARGET_FILE:management_scripted_server>")
