# Builds in this tree, and by itself with an installed SDK:
#   cmake -S . -B build -DCMAKE_PREFIX_PATH=<where it is installed>
cmake_minimum_required(VERSION 3.22)
project(shoal_distributed_data LANGUAGES CXX)

if(NOT TARGET shoal::sdk)
  find_package(shoal CONFIG REQUIRED COMPONENTS sdk json)
endif()

shoal_add_module(distributed-data SOURCES distributed_data.cpp LINKS shoal::json)
