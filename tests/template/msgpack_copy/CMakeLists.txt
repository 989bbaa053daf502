# On a machine without msgpack-cxx, a module is built with the SDK's copy, which has its licence.
cmake_minimum_required(VERSION 3.22)
project(msgpack_copy LANGUAGES CXX)

# Hides the system's headers from find_path.
set(CMAKE_FIND_ROOT_PATH ${CMAKE_CURRENT_BINARY_DIR})
set(CMAKE_FIND_ROOT_PATH_MODE_INCLUDE ONLY)
find_package(shoal CONFIG REQUIRED COMPONENTS sdk msgpack)
if(NOT EXISTS ${SHOAL_MSGPACK_INCLUDE_DIR}/copyright)
  message(FATAL_ERROR "${SHOAL_MSGPACK_INCLUDE_DIR} is not the SDK's copy with its licence")
endif()

shoal_add_module(packed SOURCES packed.cpp LINKS shoal::msgpack)

get_target_property(directories shoal::sdk INTERFACE_INCLUDE_DIRECTORIES)
if(NOT SHOAL_MSGPACK_INCLUDE_DIR IN_LIST directories)
  message(FATAL_ERROR "a module that does not link shoal::msgpack would not find the SDK's copy")
endif()
shoal_add_module(unlinked SOURCES unlinked.cpp)
