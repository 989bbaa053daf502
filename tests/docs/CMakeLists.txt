add_test(NAME docs.pages COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_pages.py)
set_tests_properties(docs.pages PROPERTIES LABELS unit TIMEOUT 120)

add_test(NAME docs.reference
         COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/reference.py $<TARGET_FILE:shoal>)
set_tests_properties(docs.reference PROPERTIES LABELS unit TIMEOUT 120)

# Builds its own release, as a user would. The compiler cache keeps that short.
add_test(NAME docs.examples COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_examples.py)
set_tests_properties(docs.examples PROPERTIES LABELS process TIMEOUT 3600 RESOURCE_LOCK port_8558)
