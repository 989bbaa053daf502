# No component of the SDK needs another CMake package. The version is asked for, too.
cmake_minimum_required(VERSION 3.22)
project(core_only LANGUAGES CXX)
find_package(shoal 0.1 CONFIG REQUIRED COMPONENTS sdk json msgpack testkit)

foreach(target nlohmann_json::nlohmann_json msgpackc-cxx msgpack-cxx Boost::headers)
  if(TARGET ${target})
    message(FATAL_ERROR "the SDK brought ${target} along")
  endif()
endforeach()

shoal_add_module(core_only SOURCES core_only.cpp)

enable_testing()
add_executable(core_only_test core_only_test.cpp)
target_link_libraries(core_only_test PRIVATE core_only_linked shoal::testkit)
add_test(NAME core_only COMMAND core_only_test)
