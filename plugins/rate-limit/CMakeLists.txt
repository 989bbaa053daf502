# Builds in this tree, and by itself with an installed SDK:
#   cmake -S . -B build -DCMAKE_PREFIX_PATH=<where it is installed>
cmake_minimum_required(VERSION 3.22)
project(shoal_rate_limit LANGUAGES CXX)

if(NOT TARGET shoal::sdk)
  find_package(shoal CONFIG REQUIRED COMPONENTS sdk json)
endif()

shoal_add_module(rate-limit SOURCES rate_limit.cpp LINKS shoal::json)
