# One folder a label. Sanitizer builds take only the labels they run.
if(SHOAL_TEST_WARNING_AS_ERROR)
  set(CMAKE_COMPILE_WARNING_AS_ERROR ON)
endif()
find_package(GTest REQUIRED)

function(precompile_test_headers)
  shoal_precompiled_headers(tests HEADERS <gmock/gmock.h> LINKS GTest::gmock)
  shoal_precompiled_headers(lane_tests HEADERS <gmock/gmock.h> LINKS GTest::gmock ${SHOAL_LANE_HEADERS})
endfunction()

# Simulators and modules run for longer than they compile.
add_compile_options($<$<CONFIG:Release>:-Og>)
precompile_test_headers()
include(compiling/precompiled_sdk.cmake)
add_subdirectory(runner)
add_subdirectory(sim)
add_subdirectory(modules/fixtures)
if(NOT SHOAL_SANITIZER)
  foreach(folder rules template kafka process python compat netns docs package kubernetes)
    add_subdirectory(${folder})
  endforeach()
  shoal_precompile_sdk(kafka process python netns)
endif()

# The remaining folders compile for longer than they run, except in a long run. A precompiled header serves
# either optimized or unoptimized sources, so they need their own.
if(CMAKE_BUILD_TYPE STREQUAL "Release" AND SHOAL_TEST_TIME EQUAL 1)
  add_compile_options(-O0 -U_FORTIFY_SOURCE)
  set(SHOAL_PRECOMPILED_SUFFIX _unoptimized)
  shoal_precompile_product_headers()
  precompile_test_headers()
  include(compiling/shared_objects.cmake)
endif()
if(NOT SHOAL_SANITIZER)
  add_subdirectory(abi)
  add_subdirectory(modules)
endif()
add_subdirectory(unit)
add_subdirectory(kafka-mock)
if(NOT SHOAL_SANITIZER AND CMAKE_CXX_COMPILER_ID STREQUAL "Clang")  # the fuzzers' only compiler
  add_subdirectory(fuzz)
endif()
