# The OpenAPI documents of entity types, and public tools that use them.
shoal_test_module(shapes SOURCE shapes_module.cpp)
target_link_libraries(test_module_shapes PRIVATE shoal::json shoal::msgpack)

math(EXPR timeout "300 * ${SHOAL_TEST_TIME}")
set(subjects documents)
if(SHOAL_TEST_TIME GREATER 1)  # the long run, which installs the tools
  list(APPEND subjects public_tools)
endif()
foreach(subject ${subjects})
  add_test(NAME process_openapi_${subject}
           COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_${subject}.py)
  set_tests_properties(process_openapi_${subject} PROPERTIES
    LABELS process TIMEOUT ${timeout} SKIP_RETURN_CODE 77
    ENVIRONMENT "SHOAL_BINARY=$<TARGET_FILE:shoal>;SHOAL_AIRCRAFT_MODULE=$<TARGET_FILE:aircraft>;\
SHOAL_TEST_MODULES=$<TARGET_FILE_DIR:test_module_shapes>")
endforeach()
