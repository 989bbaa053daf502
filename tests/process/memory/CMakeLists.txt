# Entities leave memory when the host has too little of it.
shoal_add_module(hoard SOURCES hoard_module.cpp)
add_test(NAME process_memory COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_memory.py)
set_tests_properties(process_memory PROPERTIES
  LABELS process TIMEOUT 360
  ENVIRONMENT "SHOAL_BINARY=$<TARGET_FILE:shoal>;SHOAL_HOARD_MODULE=$<TARGET_FILE:hoard>;\
SHOAL_TABLE_MODULE=$<TARGET_FILE:table>")
