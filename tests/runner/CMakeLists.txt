add_library(test_paths STATIC paths.cpp)
target_include_directories(test_paths PUBLIC ${PROJECT_SOURCE_DIR})
target_link_libraries(test_paths PRIVATE shoal_options)
target_compile_definitions(test_paths
                           PRIVATE SHOAL_SOURCES="${PROJECT_SOURCE_DIR}" SHOAL_BUILD="${CMAKE_BINARY_DIR}")

add_library(test_main STATIC main.cpp)
target_link_libraries(test_main PUBLIC GTest::gmock test_paths PRIVATE shoal_codec shoal_options)
shoal_precompiled(test_main tests)

# shoal_test(NAME LABEL label SOURCES… LINKS…): a GoogleTest program. Each source PATH_test.cpp becomes the
# ctest entry NAME.PATH, whose tests share a process.
#   THREADED…    further sources, whose tests have threads. The thread sanitizer runs only these.
#   ONCE…        further sources, which check the tests, as planted bugs do. Sanitizers skip them.
#   COMPUTES     the tests never wait, so only one of them runs per core instead of two.
#   PRECOMPILED  `lane_tests`, if the tests include the lanes' headers.
#   TIMEOUT      the seconds for one test. A source may take five times as long.
function(shoal_test name)
  cmake_parse_arguments(ARG "COMPUTES" "LABEL;PRECOMPILED;TIMEOUT" "SOURCES;THREADED;ONCE;LINKS"
                        PRECOMPILED tests TIMEOUT 180 ${ARGN})
  set(sources ${ARG_THREADED})
  if(NOT SHOAL_SANITIZER STREQUAL "thread")
    list(PREPEND sources ${ARG_SOURCES})
  endif()
  if(NOT SHOAL_SANITIZER)
    list(APPEND sources ${ARG_ONCE})
  endif()
  if(NOT sources)
    return()
  endif()
  add_executable(${name} ${sources})
  target_include_directories(${name} PRIVATE ${PROJECT_SOURCE_DIR})
  target_link_libraries(${name} PRIVATE ${ARG_LINKS} shoal_options test_main)
  if("shoal::testkit" IN_LIST ARG_LINKS AND TARGET compiled_testkit)
    set(ARG_PRECOMPILED sdk_tests)
  endif()
  shoal_precompiled(${name} ${ARG_PRECOMPILED})
  if(TARGET compiled_testkit)  # see compiling/shared_objects.cmake
    target_link_libraries(${name} PRIVATE precompiled_${ARG_PRECOMPILED}_unoptimized)
  endif()

  math(EXPR timeout "5 * ${ARG_TIMEOUT} * ${SHOAL_TEST_TIME}")
  list(FILTER sources INCLUDE REGEX "_test\\.cpp$")
  foreach(source ${sources})
    string(REGEX REPLACE "\\.\\./|_test\\.cpp$" "" subject ${source})
    file(RELATIVE_PATH path ${PROJECT_SOURCE_DIR} ${CMAKE_CURRENT_SOURCE_DIR}/${source})
    add_test(NAME ${name}.${subject} COMMAND ${name})
    set_tests_properties(${name}.${subject} PROPERTIES
      LABELS ${ARG_LABEL} TIMEOUT ${timeout} SKIP_RETURN_CODE 77 PROCESSORS $<IF:$<BOOL:${ARG_COMPUTES}>,2,1>
      REQUIRED_FILES $<TARGET_FILE:${name}> ENVIRONMENT SHOAL_TEST_SOURCE=${path})
  endforeach()
endfunction()

# shoal_full_tier(TEST…): moves tests of the calling folder from the gate to `./dev test --full`.
function(shoal_full_tier)
  set_property(TEST ${ARGN} APPEND PROPERTY LABELS full)
endfunction()

# shoal_quick_tier(TEST…): adds tests of the calling folder to `./dev test`.
function(shoal_quick_tier)
  if(NOT SHOAL_SANITIZER)
    set_property(TEST ${ARGN} APPEND PROPERTY LABELS quick)
  endif()
endfunction()

if(NOT SHOAL_SANITIZER)
  add_executable(runner_sample sample_test.cpp)
  target_link_libraries(runner_sample PRIVATE test_main)
  shoal_precompiled(runner_sample tests)
  foreach(subject runner third_party packages shared_tree warnings)
    add_test(NAME dev.${subject} COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_${subject}.py)
    set_tests_properties(dev.${subject} PROPERTIES
      LABELS rules TIMEOUT 300
      ENVIRONMENT "SHOAL_RUNNER_SAMPLE=$<TARGET_FILE:runner_sample>;SHOAL_DOWNLOAD_DIR=${SHOAL_DOWNLOAD_DIR}")
  endforeach()
  shoal_full_tier(dev.warnings)
endif()
