# `shoal feed csv` whose broker is gone.
add_test(NAME process_feed COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_feed.py)
set_tests_properties(process_feed PROPERTIES
  LABELS process TIMEOUT 240 ENVIRONMENT "SHOAL_BINARY=$<TARGET_FILE:shoal>")
