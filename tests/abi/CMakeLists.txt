# What crosses the module ABI stays what it is, whatever built the module. See README.md.
include(find_compilers.cmake)

set(CMAKE_LIBRARY_OUTPUT_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR}/modules)

shoal_test(abi_layout_test LABEL abi SOURCES layout_test.cpp layout.c LINKS shoal_base)

# The C11 module, and the same one claiming other ABI numbers than the headers'.
shoal_add_module(abi_plain SOURCES plain_module.c)
shoal_add_module(abi_plain_newer SOURCES plain_module.c)
target_compile_definitions(abi_plain_newer PRIVATE SHOAL_TESTS_MODULE_ABI=99)
shoal_add_module(abi_plain_zero SOURCES plain_module.c)
target_compile_definitions(abi_plain_zero PRIVATE SHOAL_TESTS_MODULE_ABI=0)

# probe.cpp by each compiler, in a project of its own that knows the installed SDK only.
set(sdk_prefix ${CMAKE_CURRENT_BINARY_DIR}/sdk)
file(GLOB_RECURSE sdk_files CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/sdk/include/*.h*
     ${PROJECT_SOURCE_DIR}/sdk/cmake/*)
add_custom_command(
  OUTPUT ${sdk_prefix}.stamp
  COMMAND ${CMAKE_COMMAND} -DBUILD=${CMAKE_BINARY_DIR} -DPREFIX=${sdk_prefix}
          -P ${CMAKE_CURRENT_SOURCE_DIR}/compilers/install_sdk.cmake
  DEPENDS ${sdk_files}
  VERBATIM)

set(probes "")
# abi_probe(VARIANT compiler flags): modules/probe_VARIANT.so
function(abi_probe variant compiler flags)
  set(build ${CMAKE_CURRENT_BINARY_DIR}/compilers_${variant})
  set(probe ${CMAKE_LIBRARY_OUTPUT_DIRECTORY}/probe_${variant}.so)
  add_custom_command(
    OUTPUT ${probe}
    COMMAND ${CMAKE_COMMAND} -DSOURCE=${CMAKE_CURRENT_SOURCE_DIR}/compilers -DBUILD=${build}
            -DSDK=${sdk_prefix} -DOUTPUT=${CMAKE_LIBRARY_OUTPUT_DIRECTORY} -DVARIANT=${variant}
            -DCOMPILER=${compiler} -DFLAGS=${flags} -DLAUNCHER=${CMAKE_CXX_COMPILER_LAUNCHER}
            -P ${CMAKE_CURRENT_SOURCE_DIR}/compilers/build.cmake
    DEPENDS ${sdk_prefix}.stamp compilers/probe.cpp compilers/CMakeLists.txt compilers/build.cmake
    VERBATIM)
  set(probes ${probes} ${probe} PARENT_SCOPE)
endfunction()

abi_probe(gxx ${SHOAL_ABI_GXX} "")
abi_probe(gxx_old_string ${SHOAL_ABI_GXX} -D_GLIBCXX_USE_CXX11_ABI=0)
if(SHOAL_ABI_CLANG)
  abi_probe(clang_libcxx ${SHOAL_ABI_CLANG} -stdlib=libc++)
endif()
add_custom_target(abi_probes ALL DEPENDS ${probes})

shoal_test(abi_modules_test LABEL abi SOURCES modules_test.cpp turn_driver.cpp LINKS shoal_modules)
add_dependencies(abi_modules_test abi_probes abi_plain abi_plain_newer abi_plain_zero)
target_compile_definitions(abi_modules_test PRIVATE SHOAL_ABI_CLANG="${SHOAL_ABI_CLANG}")

# Debian 12's libc++ lacks parts of C++20, such as the algorithms of std::ranges.
if(SHOAL_ABI_CLANG)
  add_test(NAME abi.strategies_compile_with_libcxx WORKING_DIRECTORY ${PROJECT_SOURCE_DIR}
           COMMAND ${SHOAL_ABI_CLANG} -std=c++20 -stdlib=libc++ -fsyntax-only -Isdk/include -Isdk/testkit
                   -include sdk/template/evenly.cpp -include plugins/least-load/least_load.hpp
                   sdk/template/evenly_test.cpp)
  set_tests_properties(abi.strategies_compile_with_libcxx PROPERTIES LABELS abi TIMEOUT 600)
endif()

# Every module this tree has built by the time the tests run.
add_test(NAME abi.exports
         COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/check_exports.sh ${CMAKE_LIBRARY_OUTPUT_DIRECTORY}
                 ${CMAKE_BINARY_DIR}/modules)
set_tests_properties(abi.exports PROPERTIES LABELS abi TIMEOUT 60)

if(CMAKE_BUILD_TYPE STREQUAL "Release")
  add_test(NAME abi.hardening COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/check_hardening.sh $<TARGET_FILE:shoal>)
  set_tests_properties(abi.hardening PROPERTIES LABELS abi TIMEOUT 60)
endif()
