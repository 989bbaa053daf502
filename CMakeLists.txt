cmake_minimum_required(VERSION 3.25)
project(shoal VERSION 0.1.0 LANGUAGES C CXX)

set(CMAKE_C_STANDARD 11)
set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_VISIBILITY_PRESET hidden)
set(CMAKE_POSITION_INDEPENDENT_CODE ON)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
# Most of the time of a source goes to headers and templates that its neighbours have, too.
set(CMAKE_UNITY_BUILD_BATCH_SIZE 32)

set(SHOAL_SANITIZER "" CACHE STRING "Sanitizers: empty, \"address,undefined\" or \"thread\"")
option(SHOAL_TESTS "Build the tests" ON)
option(SHOAL_BENCH "Build the programs of ./dev bench" OFF)
set(SHOAL_TEST_TIME 1 CACHE STRING "So many times the time of a short run may a test take")
option(SHOAL_FUZZ "Build the targets of tests/fuzz alone, with clang's libFuzzer" OFF)

add_library(shoal_options INTERFACE)
target_compile_options(shoal_options INTERFACE -Wall -Wextra -Wpedantic -Wshadow -Wconversion)
# The warnings that count are g++'s: presets with a sanitizer are built with whatever clang the machine has.
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  target_compile_options(shoal_options INTERFACE -Werror)
endif()
# GCC 12 sees overlapping copies in every inlined std::string concatenation (GCC bug 105651).
target_compile_options(shoal_options INTERFACE $<$<COMPILE_LANG_AND_ID:CXX,GNU>:-Wno-restrict>)
# GCC 13 sees writes out of bounds in what it inlines of fmt at -O3.
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_GREATER_EQUAL 13)
  target_compile_options(shoal_options INTERFACE $<$<COMPILE_LANGUAGE:CXX>:-Wno-array-bounds>
                                               $<$<COMPILE_LANGUAGE:CXX>:-Wno-stringop-overflow>)
endif()
if(SHOAL_SANITIZER)
  add_compile_definitions(SHOAL_SANITIZED)
  # As GCC and newer versions of clang define it.
  if(SHOAL_SANITIZER MATCHES "address")
    add_compile_definitions(__SANITIZE_ADDRESS__=1)
    add_compile_options(-fsanitize-ignorelist=${PROJECT_SOURCE_DIR}/tests/compiling/system_headers.txt)
  endif()
  add_compile_options(-fsanitize=${SHOAL_SANITIZER} -fno-sanitize-recover=all -fno-omit-frame-pointer)
  add_link_options(-fsanitize=${SHOAL_SANITIZER})
endif()

if(SHOAL_FUZZ)
  # All code is watched, so that the fuzzer sees which input reaches what. The library's own checks find an
  # index that is out of range where the address sanitizer sees memory that is there.
  add_compile_options(-fsanitize=fuzzer-no-link)
  add_compile_definitions(_GLIBCXX_ASSERTIONS)
endif()

include(sdk/cmake/hardening.cmake)
_shoal_hardening_options(hardening_compile_options hardening_link_options)
add_compile_options(${hardening_compile_options})
add_link_options(${hardening_link_options})

# Assertions name a file as the project does, wherever it is built.
add_compile_options(-fmacro-prefix-map=${PROJECT_SOURCE_DIR}/=)

find_package(PkgConfig REQUIRED)
find_package(Threads REQUIRED)
pkg_check_modules(RDKAFKA REQUIRED IMPORTED_TARGET GLOBAL rdkafka)

# Under the thread sanitizer a program that starts librdkafka shows it the library's threads (tests/tsan).
function(shoal_show_threads target)
  if(SHOAL_SANITIZER STREQUAL "thread")
    target_sources(${target} PRIVATE ${PROJECT_SOURCE_DIR}/tests/tsan/c11_threads.c)
  endif()
endfunction()

# shoal_precompiled(TARGET libraries|tests): it takes these precompiled headers, if this build has them.
function(shoal_precompiled target headers)
  if(TARGET precompiled_${headers})
    target_precompile_headers(${target} REUSE_FROM precompiled_${headers})
    target_compile_options(${target} PRIVATE -fPIC)  # as the headers were compiled
    get_target_property(in_c ${target} SOURCES)
    list(FILTER in_c INCLUDE REGEX "\\.c$")
    set_property(SOURCE ${in_c} PROPERTY SKIP_PRECOMPILE_HEADERS ON)
    set_property(SOURCE ${in_c} PROPERTY SKIP_UNITY_BUILD_INCLUSION ON)
  endif()
endfunction()

# shoal_library(NAME SOURCES… LINKS…): a static library of one folder. What a folder may link is checked by
# tests/rules.
function(shoal_library name)
  cmake_parse_arguments(ARG "" "" "SOURCES;LINKS" ${ARGN})
  add_library(${name} STATIC ${ARG_SOURCES})
  target_include_directories(${name} PUBLIC ${PROJECT_SOURCE_DIR})
  target_link_libraries(${name} PUBLIC shoal_base ${ARG_LINKS} PRIVATE shoal_options)
  shoal_precompiled(${name} libraries)
endfunction()

# shoal_test(NAME LABEL… SOURCES… THREADED… ONCE… LINKS…): one GoogleTest program, one ctest entry a test.
# THREADED: the sources in whose tests there are threads; the thread sanitizer takes only these.
# ONCE: those that prove something of the tests, as that planted bugs are caught; no sanitizer takes them.
# COMPUTES: the tests never wait. `./dev test` runs two tests a processor, and such ones one.
# PARTS: under a sanitizer, where a large program starts slowly, its tests run in so many processes.
function(shoal_test name)
  cmake_parse_arguments(ARG "COMPUTES" "LABEL;PARTS;TIMEOUT" "SOURCES;THREADED;ONCE;LINKS" ${ARGN})
  if(SHOAL_SANITIZER)
    set(ARG_ONCE)
  endif()
  if(SHOAL_SANITIZER STREQUAL "thread")
    set(ARG_SOURCES)
    if(NOT ARG_THREADED)
      return()
    endif()
  endif()
  if(NOT ARG_TIMEOUT)
    set(ARG_TIMEOUT 180)
  endif()
  math(EXPR timeout "${ARG_TIMEOUT} * ${SHOAL_TEST_TIME}")
  set(processors 1)
  if(ARG_COMPUTES)
    set(processors 2)
  endif()
  add_executable(${name} ${ARG_SOURCES} ${ARG_THREADED} ${ARG_ONCE})
  target_include_directories(${name} PRIVATE ${PROJECT_SOURCE_DIR})
  target_link_libraries(${name} PRIVATE ${ARG_LINKS} shoal_options GTest::gmock GTest::gtest_main)
  shoal_show_threads(${name})
  shoal_precompiled(${name} tests)
  if(SHOAL_SANITIZER AND ARG_PARTS)
    math(EXPR timeout "10 * ${timeout}")
    foreach(part RANGE 1 ${ARG_PARTS})
      math(EXPR index "${part} - 1")
      add_test(NAME ${name}.part_${part} COMMAND ${name})
      set_tests_properties(${name}.part_${part} PROPERTIES LABELS ${ARG_LABEL} TIMEOUT ${timeout}
                           ENVIRONMENT "GTEST_TOTAL_SHARDS=${ARG_PARTS};GTEST_SHARD_INDEX=${index}")
    endforeach()
    return()
  endif()
  gtest_discover_tests(${name} TEST_PREFIX ${name}. DISCOVERY_MODE PRE_TEST NO_PRETTY_VALUES
                       PROPERTIES LABELS ${ARG_LABEL} TIMEOUT ${timeout} PROCESSORS ${processors})
endfunction()

if(SHOAL_TESTS)
  enable_testing()
  find_package(GTest REQUIRED)
  include(GoogleTest)
  set(SHOAL_TEST_OPTIMIZATION $<$<CONFIG:Release>:-Og>)
  if(CMAKE_UNITY_BUILD)
    add_subdirectory(tests/compiling)
  endif()
endif()

# Under a sanitizer only what a test needs is built.
set(but_for_tests)
if(SHOAL_SANITIZER)
  set(but_for_tests EXCLUDE_FROM_ALL)
endif()
foreach(folder sdk cluster journal host plugins)
  add_subdirectory(${folder} ${but_for_tests})
endforeach()
if(SHOAL_FUZZ)
  add_subdirectory(tests/fuzz)
elseif(SHOAL_TESTS)
  add_subdirectory(tests)
endif()
if(SHOAL_BENCH)
  add_subdirectory(tests/bench)
endif()
