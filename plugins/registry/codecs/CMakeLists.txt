find_package(Protobuf 3.21 REQUIRED)

# The module `connect` links only this library, and so needs no libprotobuf.
add_library(registry_base_codecs STATIC
  avro.cpp avro_reader.cpp avro_types.cpp avro_writer.cpp base64.cpp connect_reader.cpp
  connect_schema.cpp decimal.cpp document.cpp encoder.cpp logical_types.cpp)
target_link_libraries(registry_base_codecs PUBLIC shoal::msgpack)

add_library(registry_codecs STATIC
  protobuf.cpp protobuf_files.cpp protobuf_reader.cpp protobuf_types.cpp protobuf_writer.cpp)
target_link_libraries(registry_codecs PUBLIC registry_base_codecs PRIVATE protobuf::libprotobuf)

# As shoal_add_module does, so that the modules can be unloaded.
foreach(library registry_base_codecs registry_codecs)
  target_compile_options(${library} PRIVATE $<$<CXX_COMPILER_ID:GNU>:-fno-gnu-unique>)
  set_target_properties(${library} PROPERTIES
    POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)
endforeach()
