# A host: each folder a library, the composition root, and the `shoal` command.
find_package(spdlog REQUIRED)
find_package(nlohmann_json 3.11 REQUIRED)

foreach(folder config process modules strategies kafka lanes transactions management node sharding sources
               deployment control)
  add_subdirectory(${folder})
endforeach()

shoal_library(shoal_app SOURCES app.cpp
              LINKS shoal_control shoal_management shoal_node shoal_sources shoal_strategies
                    shoal_transactions)

add_subdirectory(command)

# No record and no message passes through these. With less optimization a user's first build is shorter.
foreach(library app cluster command command_text config control deployment deployment_core host_sharding
                module_input node process sharding sources strategies transport_keys)
  target_compile_options(shoal_${library} PRIVATE $<$<CONFIG:Release>:-O1>)
endforeach()

add_executable(shoal main.cpp)
target_link_libraries(shoal PRIVATE shoal_command shoal_options)
shoal_show_threads(shoal)
if(NOT SHOAL_SANITIZER)
  # librdkafka allocates one operation a record: the host's whole process takes this allocator. It comes first
  # and whether or not a symbol of it is used, so that the C library's is never chosen.
  find_package(mimalloc REQUIRED)
  target_link_options(shoal PRIVATE "LINKER:--no-as-needed")
  target_link_libraries(shoal PRIVATE mimalloc)
endif()
