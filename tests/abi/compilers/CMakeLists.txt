# The probe module as a project outside the tree sees the SDK, built by whatever compiler the caller names.
cmake_minimum_required(VERSION 3.22)
project(shoal_abi_probe LANGUAGES CXX)
find_package(shoal CONFIG REQUIRED COMPONENTS sdk json msgpack)

shoal_add_module(probe_${VARIANT} SOURCES probe.cpp LINKS shoal::json shoal::msgpack)
target_compile_definitions(probe_${VARIANT} PRIVATE SHOAL_PROBE_VARIANT="${VARIANT}")
target_compile_options(probe_${VARIANT} PRIVATE -Wall -Wextra -Werror)
