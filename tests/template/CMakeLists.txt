# The SDK as users meet it: installed, with projects outside this tree. See README.md.
if(SHOAL_SANITIZER)
  return()
endif()

# out_of_tree(NAME arguments…): one ctest entry, a call of the script.
function(out_of_tree name)
  add_test(NAME template.${name}
           COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/out_of_tree.sh ${CMAKE_BINARY_DIR} ${ARGN})
  set_tests_properties(template.${name} PROPERTIES LABELS template TIMEOUT 600 PROCESSORS 2)
endfunction()

out_of_tree(counter project ${PROJECT_SOURCE_DIR}/sdk/template counter.so)
out_of_tree(aircraft project ${PROJECT_SOURCE_DIR}/plugins/aircraft aircraft.so)
out_of_tree(least_load project ${PROJECT_SOURCE_DIR}/plugins/least-load least-load.so)
out_of_tree(sdk_alone_needs_no_package project ${CMAKE_CURRENT_SOURCE_DIR}/core_only core_only.so
            -DCMAKE_DISABLE_FIND_PACKAGE_nlohmann_json=ON -DCMAKE_DISABLE_FIND_PACKAGE_Boost=ON)
out_of_tree(msgpack_falls_back_to_the_sdks_copy project ${CMAKE_CURRENT_SOURCE_DIR}/msgpack_copy packed.so)
out_of_tree(unknown_component_is_named refusal "component yaml: unknown component" yaml)
out_of_tree(undefined_symbol_fails_the_build undefined_symbol)
out_of_tree(target_settings_apply target_settings)
out_of_tree(modules_are_optimized_by_default default_optimization)
out_of_tree(optimized_modules_are_hardened hardening)
# The README's session in tests/docs builds the template in the gate.
shoal_full_tier(template.counter template.aircraft template.least_load)

# git_url(NAME CLASS): one class of test_git_url.py.
function(git_url name class)
  add_test(NAME template.git_${name}
           COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_git_url.py ${class})
  set_tests_properties(template.git_${name} PROPERTIES
    LABELS template TIMEOUT 600 ENVIRONMENT SHOAL_BINARY=$<TARGET_FILE:shoal>)
endfunction()

git_url(configure Configure)
git_url(cmake CMake)
git_url(pip Pip)
shoal_full_tier(template.git_cmake template.git_pip)
if(SHOAL_TEST_TIME GREATER 1)  # the long tier
  git_url(pip_with_host PipWithHost)
  set_tests_properties(template.git_pip_with_host PROPERTIES TIMEOUT 5400 RUN_SERIAL ON)
endif()
