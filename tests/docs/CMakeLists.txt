add_test(NAME docs.pages COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_pages.py)
set_tests_properties(docs.pages PROPERTIES LABELS docs TIMEOUT 120)
shoal_quick_tier(docs.pages)

add_test(NAME docs.site COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_site.py)
set_tests_properties(docs.site PROPERTIES LABELS docs TIMEOUT 1200 RESOURCE_LOCK site)
shoal_full_tier(docs.site)

if(SHOAL_TEST_TIME GREATER 1)  # the long tier
  add_test(NAME docs.site_in_browser
           COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_site_in_browser.py)
  set_tests_properties(docs.site_in_browser PROPERTIES
    LABELS docs TIMEOUT 1200 RESOURCE_LOCK site SKIP_RETURN_CODE 77)
endif()

add_test(NAME docs.reference
         COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/reference.py $<TARGET_FILE:shoal>)
set_tests_properties(docs.reference PROPERTIES LABELS docs TIMEOUT 120)

foreach(session first_module tutorial)
  add_test(NAME docs.${session}
           COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_examples.py Examples.test_${session})
  set_tests_properties(docs.${session} PROPERTIES
    LABELS process TIMEOUT 3600 RESOURCE_LOCK port_8558 REQUIRED_FILES ${CMAKE_BINARY_DIR})
endforeach()

add_test(NAME docs.python_tutorial
         COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_python_tutorial.py)
set(sessions docs.python_tutorial)
foreach(folder guide recipes)
  foreach(language cpp python)
    add_test(NAME docs.${folder}_${language}
             COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_guides.py ${language}
                     ${PROJECT_SOURCE_DIR}/docs/${folder})
    list(APPEND sessions docs.${folder}_${language})
  endforeach()
endforeach()
set_tests_properties(${sessions} PROPERTIES
  LABELS process TIMEOUT 1200 RESOURCE_LOCK port_8558
  ENVIRONMENT "SHOAL_BINARY=$<TARGET_FILE:shoal>;SHOAL_PYTHON_BRIDGE=$<TARGET_FILE:shoal_python>")
# The tests that need the default port run one after another, so they start first.
set_tests_properties(${sessions} PROPERTIES COST 1000)
# These run `./dev build`, which waits while the runner builds later suites in the same tree. They start last.
set_tests_properties(docs.first_module docs.tutorial PROPERTIES COST -1)
shoal_full_tier(docs.guide_cpp docs.recipes_cpp docs.recipes_python)
