cmake_minimum_required(VERSION 3.25...4.4)
# A project that fetches this repository gets only the SDK. project() would change that project's variables.
if(NOT CMAKE_CURRENT_SOURCE_DIR STREQUAL CMAKE_SOURCE_DIR)
  add_subdirectory(sdk)
  return()
endif()
project(shoal VERSION 0.4.0 LANGUAGES C CXX)

set(CMAKE_C_STANDARD 11)
# Debian 12's clang 14 miscompiles C++23's `if consteval`, which makes std::string a thousand times slower.
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_GREATER_EQUAL 16)
  set(CMAKE_CXX_STANDARD 23)
else()
  set(CMAKE_CXX_STANDARD 20)
endif()
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_VISIBILITY_PRESET hidden)
set(CMAKE_POSITION_INDEPENDENT_CODE ON)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
if(NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE Release CACHE STRING "Release, RelWithDebInfo or Debug" FORCE)
endif()
# Most of the time of a source goes to headers and templates that its neighbours have, too.
option(CMAKE_UNITY_BUILD "Compile several sources as one" ON)
set(CMAKE_UNITY_BUILD_BATCH_SIZE 32)
# ccache shares an object between checkouts only if its sources and options contain no absolute path.
set(CMAKE_UNITY_BUILD_RELOCATABLE ON)
file(REAL_PATH ${CMAKE_BINARY_DIR} real_build)
file(RELATIVE_PATH sources_from_build ${real_build} ${PROJECT_SOURCE_DIR})

set(SHOAL_SANITIZER "" CACHE STRING "Sanitizers: empty, \"address,undefined\" or \"thread\"")
option(SHOAL_REGISTRY "Build the module registry, which needs libprotobuf. The tests need it" ON)
option(SHOAL_TESTS "Build the tests" OFF)
option(SHOAL_TEST_WARNING_AS_ERROR "Treat warnings in the tests' sources as errors" OFF)
option(SHOAL_BENCH "Build the programs of ./dev bench" OFF)
set(SHOAL_TEST_TIME 1 CACHE STRING "So many times the time of a short run may a test take")
option(SHOAL_FUZZ "Build the targets of tests/fuzz alone, with clang's libFuzzer" OFF)

# A compiler that is newer than those of Debian 13 has warnings that nobody has seen. They stop no build.
set(newest_Clang 19)
set(newest_GNU 14)
string(REGEX MATCH "^[0-9]+" compiler_major ${CMAKE_CXX_COMPILER_VERSION})
if(NOT compiler_major LESS_EQUAL newest_${CMAKE_CXX_COMPILER_ID})
  set(CMAKE_COMPILE_WARNING_AS_ERROR OFF)
  set(SHOAL_TEST_WARNING_AS_ERROR OFF)
endif()

add_library(shoal_options INTERFACE)
target_compile_options(shoal_options INTERFACE -Wall -Wextra -Wpedantic -Wshadow -Wconversion)
# As in GCC, whose -Wconversion does not include it in C++.
target_compile_options(shoal_options INTERFACE $<$<COMPILE_LANG_AND_ID:CXX,Clang>:-Wno-sign-conversion>)
# GCC 12 sees overlapping copies in every inlined std::string concatenation (GCC bug 105651).
target_compile_options(shoal_options INTERFACE $<$<COMPILE_LANG_AND_ID:CXX,GNU>:-Wno-restrict>)
# At -O3, it also takes the members of partly constructed aggregates for uninitialized.
target_compile_options(shoal_options INTERFACE
                       $<$<AND:$<COMPILE_LANG_AND_ID:CXX,GNU>,$<CONFIG:Release>>:-Wno-maybe-uninitialized>)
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
    add_compile_options(-fsanitize-ignorelist=${sources_from_build}/tests/compiling/system_headers.txt)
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

# Assertions name a file as the project does, wherever it is built. ccache makes paths relative.
add_compile_options(-fmacro-prefix-map=${PROJECT_SOURCE_DIR}/= -fmacro-prefix-map=${sources_from_build}=)

find_package(PkgConfig REQUIRED)
find_package(Threads REQUIRED)
find_package(spdlog REQUIRED)
# Debian and Ubuntu keep the queue's header in different folders.
find_path(MOODYCAMEL_INCLUDE_DIR concurrentqueue.h
          PATH_SUFFIXES concurrentqueue/moodycamel concurrentqueue REQUIRED)
include(deploy/third_party/archives.cmake)
include(deploy/third_party/librdkafka.cmake)

# CMake also includes the header's source, which clang does not need, by a path that ccache leaves absolute.
if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  set(CMAKE_CXX_COMPILE_OPTIONS_USE_PCH -Xclang -include-pch -Xclang <PCH_FILE>)
endif()

# shoal_cache_precompiled(TARGET SETTING): lets ccache cache a target that makes or uses a precompiled header.
function(shoal_cache_precompiled target setting)
  if(CMAKE_CXX_COMPILER_LAUNCHER MATCHES "ccache$" AND CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
    # In depend mode, a miss does not run the preprocessor.
    set_property(TARGET ${target} PROPERTY CXX_COMPILER_LAUNCHER env ${setting} CCACHE_DEPEND=1
                 CCACHE_SLOPPINESS=pch_defines,time_macros ${CMAKE_CXX_COMPILER_LAUNCHER})
    target_compile_options(${target} PRIVATE "$<$<COMPILE_LANGUAGE:CXX>:SHELL:-Xclang -fno-pch-timestamp>")
  endif()
endfunction()

# shoal_precompiled_target(NAME HEADER…): the target precompiled_NAME, which precompiles these headers.
function(shoal_precompiled_target name)
  set(target precompiled_${name})
  file(CONFIGURE OUTPUT empty.cpp CONTENT "")
  add_library(${target} OBJECT EXCLUDE_FROM_ALL ${CMAKE_CURRENT_BINARY_DIR}/empty.cpp)
  target_link_libraries(${target} PRIVATE shoal_options)
  target_precompile_headers(${target} PRIVATE ${ARGN})
  # The result contains absolute paths, so checkouts must not share it. They do share its users' objects:
  # ccache hashes this list of options in its place, and finds its headers among each user's dependencies.
  shoal_cache_precompiled(${target} CCACHE_BASEDIR=)
  set(options "$<FILTER:$<TARGET_PROPERTY:COMPILE_OPTIONS>,EXCLUDE,prefix-map>")
  file(GENERATE OUTPUT CMakeFiles/${target}.dir/cmake_pch.hxx.pch.sum
       CONTENT "$<TARGET_PROPERTY:COMPILE_DEFINITIONS>;${options}"
       CONDITION $<COMPILE_LANGUAGE:CXX> TARGET ${target})
endfunction()

# shoal_precompiled_headers(NAME HEADERS… LINKS…): precompiles these headers and the common libraries. Only
# unity builds do so; the others reveal a missing #include. Folders with other compiler options set
# SHOAL_PRECOMPILED_SUFFIX, and precompile their own headers under the same names.
function(shoal_precompiled_headers name)
  cmake_parse_arguments(ARG "" "" "HEADERS;LINKS" ${ARGN})
  if(NOT CMAKE_UNITY_BUILD)
    return()
  endif()
  if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
    list(APPEND ARG_LINKS spdlog::spdlog)
    list(PREPEND ARG_HEADERS <nlohmann/json.hpp> <spdlog/spdlog.h>)
  endif()
  string(APPEND name "${SHOAL_PRECOMPILED_SUFFIX}")
  shoal_precompiled_target(${name}
    <algorithm> <array> <atomic> <charconv> <chrono> <condition_variable> <deque> <filesystem> <fstream>
    <functional> <future> <list> <map> <memory> <mutex> <optional> <random> <set> <span> <sstream> <string>
    <thread> <unordered_map> <variant> <vector> <boost/outcome/basic_result.hpp> ${ARG_HEADERS})
  target_include_directories(precompiled_${name} PRIVATE ${PROJECT_SOURCE_DIR})
  target_include_directories(precompiled_${name} SYSTEM PRIVATE ${MOODYCAMEL_INCLUDE_DIR})
  target_link_libraries(precompiled_${name} PRIVATE ${ARG_LINKS})
endfunction()

# clang reads only those parts of a precompiled header that a source uses; g++ reads all of it.
macro(shoal_precompile_product_headers)
  if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
    set(SHOAL_LANE_HEADERS HEADERS <host/engine/lane.hpp> <host/engine/group/lane_group.hpp> LINKS shoal_base)
    shoal_precompiled_headers(libraries)
    shoal_precompiled_headers(lanes ${SHOAL_LANE_HEADERS})
  endif()
endmacro()
shoal_precompile_product_headers()

# shoal_precompiled(TARGET NAME): the target uses these precompiled headers, if this build has them.
function(shoal_precompiled target headers)
  string(APPEND headers "${SHOAL_PRECOMPILED_SUFFIX}")
  if(TARGET precompiled_${headers})
    target_precompile_headers(${target} REUSE_FROM precompiled_${headers})
    target_compile_options(${target} PRIVATE -fPIC)  # as the headers were compiled
    shoal_cache_precompiled(${target} CCACHE_PCH_EXTSUM=1)
    get_target_property(in_c ${target} SOURCES)
    list(FILTER in_c INCLUDE REGEX "\\.c$")
    set_property(SOURCE ${in_c} PROPERTY SKIP_PRECOMPILE_HEADERS ON)
    set_property(SOURCE ${in_c} PROPERTY SKIP_UNITY_BUILD_INCLUSION ON)
  endif()
endfunction()

# shoal_library(NAME [PRECOMPILED name] SOURCES… LINKS…): a static library of one folder. What a folder may
# link is checked by tests/rules.
function(shoal_library name)
  cmake_parse_arguments(ARG "" "PRECOMPILED" "SOURCES;LINKS" PRECOMPILED libraries ${ARGN})
  add_library(${name} STATIC ${ARG_SOURCES})
  target_include_directories(${name} PUBLIC ${PROJECT_SOURCE_DIR})
  target_link_libraries(${name} PUBLIC shoal_base ${ARG_LINKS} PRIVATE shoal_options)
  shoal_precompiled(${name} ${ARG_PRECOMPILED})
endfunction()

if(SHOAL_TESTS)
  enable_testing()
endif()

find_package(nlohmann_json 3.11 REQUIRED)

foreach(folder sdk cluster journal host plugins)
  add_subdirectory(${folder})
endforeach()
if(SHOAL_FUZZ)
  add_subdirectory(tests/fuzz)
elseif(SHOAL_TESTS)
  add_subdirectory(tests)
endif()
if(SHOAL_BENCH)
  add_subdirectory(tests/bench)
endif()
