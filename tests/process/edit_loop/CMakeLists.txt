# `shoal dev module` on a copy of the template, which is edited meanwhile.
add_test(NAME process_edit_loop COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_edit_loop.py)
set_tests_properties(process_edit_loop PROPERTIES
  LABELS process TIMEOUT 600 PROCESSORS 2
  ENVIRONMENT "SHOAL_BINARY=$<TARGET_FILE:shoal>;SHOAL_BUILD_DIRECTORY=${CMAKE_BINARY_DIR}")
