# The SDK: header-only targets for modules (shoal::sdk, shoal::json, shoal::msgpack, shoal::testkit), the
# function shoal_add_module, and the CMake package that gives both to projects outside this tree.
cmake_policy(VERSION 3.22...4.4)
include(cmake/shoal_add_module.cmake)

# The stack size is only an initial capacity. With 0, decoding does not allocate.
set(msgpack_definitions MSGPACK_NO_BOOST MSGPACK_EMBED_STACK_SIZE=0)

# Another project has fetched the sources. It gets imported targets, as from the package, which install
# nothing and are exempt from its warnings.
if(NOT TARGET shoal_options)
  foreach(component sdk json msgpack testkit)
    add_library(shoal::${component} INTERFACE IMPORTED GLOBAL)
  endforeach()
  target_compile_features(shoal::sdk INTERFACE cxx_std_20)
  target_include_directories(shoal::sdk INTERFACE ${CMAKE_CURRENT_SOURCE_DIR}/include)
  target_include_directories(shoal::testkit INTERFACE ${CMAKE_CURRENT_SOURCE_DIR}/testkit)
  target_compile_definitions(shoal::msgpack INTERFACE ${msgpack_definitions})
  set_property(TARGET shoal::json shoal::msgpack shoal::testkit PROPERTY INTERFACE_LINK_LIBRARIES shoal::sdk)
  include(cmake/dependencies.cmake)
  _shoal_find_msgpack("")
  _shoal_compile_testkit()
  return()
endif()

include(CMakePackageConfigHelpers)

set(CMAKE_FIND_PACKAGE_TARGETS_GLOBAL ON)
find_package(Boost 1.74 CONFIG REQUIRED COMPONENTS headers)

# What every folder of the host builds on. Not installed: modules get shoal::sdk, which needs no Boost.
add_library(shoal_base INTERFACE)
target_include_directories(shoal_base INTERFACE
  ${CMAKE_CURRENT_SOURCE_DIR}/include ${CMAKE_CURRENT_SOURCE_DIR}/base)
target_compile_features(shoal_base INTERFACE cxx_std_20)
find_package(fmt 9 CONFIG REQUIRED)
target_link_libraries(shoal_base INTERFACE Boost::headers fmt::fmt)

# Modules of this tree are built side by side, where tests and configs find them.
set(CMAKE_LIBRARY_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/modules PARENT_SCOPE)

set(SHOAL_SDK_INCLUDE_DIRECTORY include)
set(SHOAL_SDK_PACKAGE_DIRECTORY share/cmake/shoal)
set(SHOAL_SDK_MSGPACK_DIRECTORY include/shoal/msgpack-cxx)

# shoal_sdk_component(NAME INCLUDE folder LINKS…): one component of the package, with its own export file.
function(shoal_sdk_component component)
  cmake_parse_arguments(ARG "" "INCLUDE" "LINKS" ${ARGN})
  add_library(shoal_${component} INTERFACE)
  add_library(shoal::${component} ALIAS shoal_${component})
  set_target_properties(shoal_${component} PROPERTIES EXPORT_NAME ${component})
  target_compile_features(shoal_${component} INTERFACE cxx_std_20)
  target_include_directories(shoal_${component} INTERFACE
    $<BUILD_INTERFACE:${CMAKE_CURRENT_SOURCE_DIR}/${ARG_INCLUDE}>
    $<INSTALL_INTERFACE:${SHOAL_SDK_INCLUDE_DIRECTORY}>)
  target_link_libraries(shoal_${component} INTERFACE ${ARG_LINKS})
  install(TARGETS shoal_${component} EXPORT shoal_${component}_targets COMPONENT sdk)
  install(EXPORT shoal_${component}_targets FILE shoal_${component}_targets.cmake NAMESPACE shoal::
          DESTINATION ${SHOAL_SDK_PACKAGE_DIRECTORY} COMPONENT sdk)
endfunction()

shoal_sdk_component(sdk INCLUDE include)
shoal_sdk_component(json INCLUDE include LINKS shoal_sdk)
shoal_sdk_component(msgpack INCLUDE include LINKS shoal_sdk)
shoal_sdk_component(testkit INCLUDE testkit LINKS shoal_sdk)

# msgpack-cxx consists of headers. The name of its CMake package differs between versions.
find_path(SHOAL_MSGPACK_INCLUDE_DIR msgpack.hpp)
if(NOT SHOAL_MSGPACK_INCLUDE_DIR)
  message(FATAL_ERROR "msgpack-cxx was not found: install it (Debian and Ubuntu: libmsgpack-cxx-dev)")
endif()
target_include_directories(shoal_msgpack SYSTEM INTERFACE $<BUILD_INTERFACE:${SHOAL_MSGPACK_INCLUDE_DIR}>)
target_compile_definitions(shoal_msgpack INTERFACE ${msgpack_definitions})

# The installed SDK has a copy for machines that lack the library. A copy must include the licence.
find_file(SHOAL_MSGPACK_LICENCE NAMES copyright LICENSE_1_0.txt NO_DEFAULT_PATH
          PATHS ${SHOAL_MSGPACK_INCLUDE_DIR}/.. PATH_SUFFIXES share/doc/libmsgpack-cxx-dev)
if(SHOAL_MSGPACK_LICENCE)
  install(DIRECTORY ${SHOAL_MSGPACK_INCLUDE_DIR}/msgpack DESTINATION ${SHOAL_SDK_MSGPACK_DIRECTORY}
          COMPONENT sdk MESSAGE_NEVER)
  install(FILES ${SHOAL_MSGPACK_INCLUDE_DIR}/msgpack.hpp ${SHOAL_MSGPACK_LICENCE}
          DESTINATION ${SHOAL_SDK_MSGPACK_DIRECTORY} COMPONENT sdk)
else()
  message(STATUS "The SDK will have no copy of msgpack-cxx: set SHOAL_MSGPACK_LICENCE to its licence file")
endif()

install(DIRECTORY include/ testkit/ DESTINATION ${SHOAL_SDK_INCLUDE_DIRECTORY} COMPONENT sdk
        FILES_MATCHING PATTERN "*.h" PATTERN "*.hpp")
# Not in the binary directory itself, which can be the prefix build/sdk: find_package would find them there.
set(generated ${CMAKE_CURRENT_BINARY_DIR}/generated)
configure_package_config_file(cmake/shoal-config.cmake.in ${generated}/shoal-config.cmake
                              INSTALL_DESTINATION ${SHOAL_SDK_PACKAGE_DIRECTORY} NO_SET_AND_CHECK_MACRO)
write_basic_package_version_file(${generated}/shoal-config-version.cmake
                                 VERSION ${PROJECT_VERSION} COMPATIBILITY SameMajorVersion ARCH_INDEPENDENT)
install(FILES ${generated}/shoal-config.cmake
              ${generated}/shoal-config-version.cmake
              cmake/shoal_add_module.cmake cmake/module_exports.map cmake/pack_bundle.cmake
              cmake/dependencies.cmake
              cmake/hardening.cmake cmake/json_codec.cpp cmake/msgpack_codec.cpp cmake/testkit.cpp
        DESTINATION ${SHOAL_SDK_PACKAGE_DIRECTORY} COMPONENT sdk)

add_subdirectory(python)
