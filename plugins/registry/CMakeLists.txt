# Builds in this tree, and by itself with an installed SDK:
#   cmake -S . -B build -DCMAKE_PREFIX_PATH=<where it is installed>
cmake_minimum_required(VERSION 3.22)
project(shoal_registry LANGUAGES CXX)

if(NOT TARGET shoal::sdk)
  find_package(shoal CONFIG REQUIRED COMPONENTS sdk json msgpack)
endif()
find_package(CURL 7.87 REQUIRED)
add_subdirectory(codecs)

shoal_add_module(registry
  SOURCES framing.cpp json_rules.cpp json_schema.cpp key_fields.cpp registered_schema.cpp registry.cpp
          registry_api.cpp response_store.cpp rest_client.cpp schema_cache.cpp settings.cpp sink_schema.cpp
  LINKS registry_codecs shoal::json CURL::libcurl)

target_sources(registry_base_codecs PRIVATE connect_converter.cpp)
shoal_add_module(connect SOURCES connect.cpp LINKS registry_base_codecs)
