# Builds in this tree, and by itself with an installed SDK:
#   cmake -S . -B build -DCMAKE_PREFIX_PATH=<where it is installed>
cmake_minimum_required(VERSION 3.22)
project(shoal_delays LANGUAGES CXX)

if(NOT TARGET shoal::sdk)
  find_package(shoal CONFIG REQUIRED COMPONENTS sdk json msgpack)
endif()

shoal_add_module(delays SOURCES delays.cpp LINKS shoal::json shoal::msgpack)
