# The README's lines build a release of their own, as a user's would; the compiler cache makes it short.
add_test(NAME readme.first_module
         COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_first_module.py)
set_tests_properties(readme.first_module PROPERTIES LABELS process TIMEOUT 3600 RESOURCE_LOCK port_8558)
