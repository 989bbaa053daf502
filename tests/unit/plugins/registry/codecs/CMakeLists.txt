set(allocations ../../../sdk/allocations.cpp)
set_source_files_properties(${allocations} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
shoal_test(registry_codecs_test LABEL unit COMPUTES
           SOURCES avro_test.cpp connect_test.cpp protobuf_test.cpp ${allocations} LINKS registry_codecs)

if(NOT SHOAL_SANITIZER)
  add_executable(registry_converter converter.cpp)
  target_include_directories(registry_converter PRIVATE ${PROJECT_SOURCE_DIR})
  target_link_libraries(registry_converter PRIVATE registry_codecs shoal_options)
  add_test(NAME registry_codecs.differential
           COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_differential.py)
  set(environment SHOAL_CONVERTER=$<TARGET_FILE:registry_converter>
                  PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/kafka)
  set_tests_properties(registry_codecs.differential PROPERTIES
    LABELS unit TIMEOUT 1800 SKIP_RETURN_CODE 77 REQUIRED_FILES $<TARGET_FILE:registry_converter>
    ENVIRONMENT "${environment}")
  shoal_full_tier(registry_codecs.differential)
endif()
