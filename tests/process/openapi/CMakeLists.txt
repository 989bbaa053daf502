# The OpenAPI documents of entity types, and public tools that use them.
shoal_test_module(shapes SOURCE shapes_module.cpp JSON)

shoal_process_tests(openapi SUBJECTS documents LONG public_tools TIMEOUT 300
  ENVIRONMENT SHOAL_BINARY=$<TARGET_FILE:shoal>
              SHOAL_AIRCRAFT_MODULE=$<TARGET_FILE:aircraft>
              SHOAL_TEST_MODULES=$<TARGET_FILE_DIR:test_module_shapes>)
