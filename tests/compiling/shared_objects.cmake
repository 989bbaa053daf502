# Without optimization, much of a test's compile time goes to inline functions that its neighbours compile,
# too. Here they are compiled once.
if(NOT CMAKE_UNITY_BUILD OR NOT CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  return()
endif()

# The testkit and the codecs, as libraries. An installed SDK gives them to a project in the same form.
add_library(compiled_testkit STATIC EXCLUDE_FROM_ALL ${PROJECT_SOURCE_DIR}/sdk/cmake/testkit.cpp)
target_link_libraries(compiled_testkit
  PUBLIC shoal::testkit INTERFACE shoal_json_codec shoal_msgpack_codec PRIVATE shoal_options)
target_compile_definitions(compiled_testkit
  PUBLIC SHOAL_COMPILED_TESTKIT INTERFACE SHOAL_COMPILED_CODEC_JSON SHOAL_COMPILED_CODEC_MSGPACK)
shoal_precompiled_headers(sdk_tests HEADERS <gmock/gmock.h> <shoal/shoal.hpp> <shoal/testkit.hpp>
                          LINKS GTest::gmock)
target_link_libraries(precompiled_sdk_tests_unoptimized PUBLIC compiled_testkit)

# The object file of a precompiled header gets all of its inline functions, and the header's users get none.
# The linker drops the unused ones, which may call libraries that a test does not link.
foreach(name tests lane_tests sdk_tests)
  set(target precompiled_${name}_unoptimized)
  target_compile_options(${target} PRIVATE -fpch-codegen "SHELL:-Xclang -building-pch-with-obj")
  target_link_options(${target} INTERFACE LINKER:--gc-sections)
endforeach()
