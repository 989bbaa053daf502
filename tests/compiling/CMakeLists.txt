# Precompiled headers of libraries, for the builds of tests. See README.md.
find_package(spdlog REQUIRED)

# shoal_precompiled_headers(NAME HEADERS… LINKS…): the standard library's headers and these.
function(shoal_precompiled_headers name)
  cmake_parse_arguments(ARG "" "" "HEADERS;LINKS" ${ARGN})
  file(CONFIGURE OUTPUT empty.cpp CONTENT "")
  add_library(precompiled_${name} OBJECT EXCLUDE_FROM_ALL ${CMAKE_CURRENT_BINARY_DIR}/empty.cpp)
  target_link_libraries(precompiled_${name} PRIVATE ${ARG_LINKS} shoal_options)
  target_precompile_headers(precompiled_${name} PRIVATE
    <algorithm> <array> <atomic> <charconv> <chrono> <condition_variable> <deque> <filesystem> <fstream>
    <functional> <future> <list> <map> <memory> <mutex> <optional> <random> <set> <span> <sstream> <string>
    <thread> <unordered_map> <variant> <vector> <boost/outcome/basic_result.hpp> ${ARG_HEADERS})
endfunction()

add_compile_options(${SHOAL_TEST_OPTIMIZATION})
# clang reads only those parts of a precompiled header that a source uses; g++ reads all of it.
if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  set(headers <nlohmann/json.hpp> <spdlog/spdlog.h>)
  set(links spdlog::spdlog)
  shoal_precompiled_headers(libraries HEADERS ${headers} LINKS ${links})
endif()
shoal_precompiled_headers(tests HEADERS ${headers} <gmock/gmock.h> LINKS ${links} GTest::gmock)
