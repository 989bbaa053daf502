# Earlier releases, and a next one. See README.md.
add_library(compat_samples OBJECT formats.cpp)
target_link_libraries(compat_samples PUBLIC shoal_backup shoal_features shoal_options)
add_executable(compat_formats)
target_link_libraries(compat_formats PRIVATE compat_samples)
shoal_add_module(compat_shelf SOURCES shelf_module.cpp LINKS shoal::json shoal::msgpack)
shoal_add_module(compat_meter SOURCES meter_module.cpp LINKS shoal::json shoal::msgpack)
shoal_add_module(compat_post SOURCES post_module.cpp LINKS shoal::json shoal::msgpack)
add_executable(compat_sdk_formats sdk_formats.cpp)
target_link_libraries(compat_sdk_formats PRIVATE compat_meter_linked shoal::testkit ${CMAKE_DL_LIBS})
foreach(target compat_samples compat_shelf_linked compat_meter_linked compat_post_linked compat_sdk_formats)
  target_compile_options(${target} PRIVATE -O0)
endforeach()

# The linker takes these objects instead of their originals in the product's libraries.
add_library(compat_next OBJECT EXCLUDE_FROM_ALL ${PROJECT_SOURCE_DIR}/host/process/version.cpp)
target_link_libraries(compat_next PRIVATE shoal_codec shoal_options)
target_compile_definitions(compat_next PRIVATE SHOAL_VERSION="${PROJECT_VERSION}-next")
foreach(source cluster/version.cpp cluster/sharding/protocol/wire.cpp journal/record_codec.cpp)
  set(copy ${CMAKE_CURRENT_BINARY_DIR}/next/${source})
  add_custom_command(OUTPUT ${copy} DEPENDS next_release.py ${PROJECT_SOURCE_DIR}/${source}
                     COMMAND /usr/bin/python3 -B tests/compat/next_release.py ${source} ${copy}
                     WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
  target_sources(compat_next PRIVATE ${copy})
endforeach()
add_executable(shoal_next EXCLUDE_FROM_ALL $<TARGET_OBJECTS:shoal>)
target_link_libraries(shoal_next PRIVATE compat_next shoal_command)
add_executable(compat_formats_next EXCLUDE_FROM_ALL)
target_link_libraries(compat_formats_next PRIVATE compat_next compat_samples)

set(programs SHOAL_BINARY=$<TARGET_FILE:shoal> SHOAL_FORMATS=$<TARGET_FILE:compat_formats>
             SHOAL_SDK_FORMATS=$<TARGET_FILE:compat_sdk_formats>
             SHOAL_PYTHON_BRIDGE=$<TARGET_FILE:shoal_python>
             SHOAL_SHELF_MODULE=$<TARGET_FILE:compat_shelf> SHOAL_METER_MODULE=$<TARGET_FILE:compat_meter>
             SHOAL_POST_MODULE=$<TARGET_FILE:compat_post>
             SHOAL_DURABLE_MODULE=$<TARGET_FILE:test_module_durable>
             SHOAL_BANK_MODULE=$<TARGET_FILE:test_module_bank> CC=${CMAKE_C_COMPILER})
shoal_process_tests(compat SUBJECTS releases kafka_releases TIMEOUT 600 ENVIRONMENT ${programs})
shoal_process_tests(compat SUBJECTS upgrade kafka TIMEOUT 1800
  ENVIRONMENT ${programs} SHOAL_NEXT=$<TARGET_FILE:shoal_next>
              SHOAL_NEXT_FORMATS=$<TARGET_FILE:compat_formats_next>)
set_tests_properties(process_compat_kafka process_compat_kafka_releases PROPERTIES LABELS kafka
                     DEPENDS kafka.jars RESOURCE_GROUPS brokers:1)
shoal_full_tier(process_compat_upgrade process_compat_kafka)

shoal_process_tests(compat SUBJECTS previous_manual TIMEOUT 600 ENVIRONMENT CXX=${CMAKE_CXX_COMPILER})
shoal_full_tier(process_compat_previous_manual)

shoal_process_tests(compat LONG previous_release TIMEOUT 720 ENVIRONMENT ${programs})
if(TEST process_compat_previous_release)
  set_tests_properties(process_compat_previous_release PROPERTIES LABELS kafka DEPENDS kafka.jars
                       RESOURCE_GROUPS brokers:1 PROCESSORS 2)
endif()

add_custom_target(release_samples USES_TERMINAL
  COMMAND ${CMAKE_COMMAND} -E env ${programs} /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/samples.py)
