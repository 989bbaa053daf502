# The rules run on the tree's text, so no sanitizer build needs them.
set(python /usr/bin/python3 -B)
set(checker ${CMAKE_CURRENT_SOURCE_DIR}/check.py)

add_test(NAME rules.checker COMMAND ${python} ${CMAKE_CURRENT_SOURCE_DIR}/test_rules.py)
set_tests_properties(rules.checker PROPERTIES LABELS rules TIMEOUT 300)
foreach(rule layers sizes words terms folders dates)
  add_test(NAME rules.${rule} COMMAND ${python} ${checker} ${rule})
  set_tests_properties(rules.${rule} PROPERTIES LABELS rules TIMEOUT 300)
  shoal_quick_tier(rules.${rule})
endforeach()
add_test(NAME rules.headers COMMAND ${python} ${checker} headers --build ${CMAKE_BINARY_DIR})
set_tests_properties(rules.headers PROPERTIES LABELS rules TIMEOUT 1800 PROCESSORS 2)
shoal_full_tier(rules.headers)
