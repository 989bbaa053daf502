# Builds in this tree, and by itself with an installed SDK:
#   cmake -S . -B build -DCMAKE_PREFIX_PATH=<where it is installed>
cmake_minimum_required(VERSION 3.22)
project(shoal_shopping_cart LANGUAGES CXX)

if(NOT TARGET shoal::sdk)
  find_package(shoal CONFIG REQUIRED COMPONENTS sdk json)
endif()
find_package(SQLite3 REQUIRED)
if(NOT TARGET SQLite3::SQLite3)  # CMake 3 has only the deprecated name
  add_library(SQLite3::SQLite3 ALIAS SQLite::SQLite3)
endif()

shoal_add_module(shopping-cart SOURCES shopping_cart.cpp LINKS shoal::json SQLite3::SQLite3)
