# A host: each folder a library, the composition root, and the `shoal` command.
find_package(spdlog REQUIRED)
find_package(nlohmann_json 3.11 REQUIRED)

foreach(folder base config api dashboard http process modules strategies kafka engine transactions node
               sharding sources deployment application storage loading services features)
  add_subdirectory(${folder})
endforeach()

shoal_library(shoal_app PRECOMPILED lanes SOURCES app.cpp LINKS shoal_features)

add_subdirectory(command)

# No record and no message passes through these. With less optimization a user's first build is shorter.
foreach(library app application cluster command command_text config deployment deployment_core features
                host_sharding loading module_input node process rehearsal services sharding sources storage
                strategies transport_keys)
  target_compile_options(shoal_${library} PRIVATE $<$<CONFIG:Release>:-O1>)
endforeach()

add_executable(shoal main.cpp)
target_link_libraries(shoal PRIVATE shoal_command shoal_options)
if(NOT SHOAL_SANITIZER)
  # librdkafka allocates one operation a record: the host's whole process takes this allocator. It comes first
  # and whether or not a symbol of it is used, so that the C library's is never chosen.
  find_package(mimalloc REQUIRED)
  target_link_options(shoal PRIVATE "LINKER:--no-as-needed")
  target_link_libraries(shoal PRIVATE mimalloc)
  # A sanitizer replaces some of these functions itself.
  target_sources(shoal PRIVATE exit_calls.cpp)
  foreach(function exit quick_exit _exit _Exit __cxa_thread_atexit)
    target_link_options(shoal PRIVATE "LINKER:--export-dynamic-symbol=${function}")
  endforeach()
endif()

# The program finds these files relative to itself (command/installation.hpp): in the build folder through
# links, and in an installed tree below share/shoal.
set(demo_files ${PROJECT_SOURCE_DIR}/configs/aircraft.toml
               ${PROJECT_SOURCE_DIR}/plugins/airport/pipeline.toml
               ${PROJECT_SOURCE_DIR}/tests/data/flights-2013.csv.gz)
file(MAKE_DIRECTORY ${CMAKE_BINARY_DIR}/share/demo)
foreach(file ${demo_files})
  cmake_path(GET file FILENAME name)
  file(CREATE_LINK ${file} ${CMAKE_BINARY_DIR}/share/demo/${name} SYMBOLIC)
endforeach()
file(CREATE_LINK ${PROJECT_SOURCE_DIR}/sdk/template ${CMAKE_BINARY_DIR}/share/template SYMBOLIC)
set(python_template ${PROJECT_SOURCE_DIR}/sdk/python/template)
file(CREATE_LINK ${python_template} ${CMAKE_BINARY_DIR}/share/python-template SYMBOLIC)
set(topic_template ${CMAKE_CURRENT_SOURCE_DIR}/command/scaffold/template)
file(CREATE_LINK ${topic_template} ${CMAKE_BINARY_DIR}/share/topic-template SYMBOLIC)

set_target_properties(shoal PROPERTIES INSTALL_RPATH ${SHOAL_INSTALL_RPATH})
install(TARGETS shoal DESTINATION bin COMPONENT program)
install(FILES ${demo_files} DESTINATION share/shoal/demo COMPONENT program)
install(DIRECTORY ${PROJECT_SOURCE_DIR}/sdk/template DESTINATION share/shoal COMPONENT program
        REGEX "/sdk/template/(build|data)$" EXCLUDE)
install(DIRECTORY ${python_template}/ DESTINATION share/shoal/python-template COMPONENT program
        REGEX "/python/template/(build|data|.*cache_*)$" EXCLUDE)
install(DIRECTORY ${topic_template}/ DESTINATION share/shoal/topic-template COMPONENT program)
