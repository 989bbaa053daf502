cmake_minimum_required(VERSION 3.22)
project(counter VERSION 1.0.0 LANGUAGES CXX)

# `shoal new` sets the hint to the location of its SDK. To use another SDK, pass -DCMAKE_PREFIX_PATH=DIR.
find_package(shoal CONFIG REQUIRED COMPONENTS sdk json testkit HINTS "")

if(NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE RelWithDebInfo)
endif()

# Builds the module build/counter.so, and counter_linked, which has the same object files for a test program.
shoal_add_module(counter SOURCES counter.cpp LINKS shoal::json)

enable_testing()
add_executable(counter_test counter_test.cpp)
target_link_libraries(counter_test PRIVATE counter_linked shoal::testkit)
add_test(NAME counter COMMAND counter_test)

# build/evenly.so, an allocation strategy. A module has entity types or strategies, not both.
shoal_add_module(evenly SOURCES evenly.cpp)

add_executable(evenly_test evenly_test.cpp)
target_link_libraries(evenly_test PRIVATE evenly_linked shoal::testkit)
add_test(NAME evenly COMMAND evenly_test)
