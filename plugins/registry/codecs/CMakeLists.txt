find_package(Protobuf 3.21 REQUIRED)

add_library(registry_codecs STATIC
  avro.cpp avro_reader.cpp avro_types.cpp avro_writer.cpp base64.cpp decimal.cpp document.cpp encoder.cpp
  protobuf.cpp protobuf_files.cpp protobuf_reader.cpp protobuf_types.cpp protobuf_writer.cpp)
target_link_libraries(registry_codecs PUBLIC shoal::msgpack PRIVATE protobuf::libprotobuf)
# As shoal_add_module does, so that the module can be unloaded.
target_compile_options(registry_codecs PRIVATE $<$<CXX_COMPILER_ID:GNU>:-fno-gnu-unique>)
set_target_properties(registry_codecs PROPERTIES
  POSITION_INDEPENDENT_CODE ON CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)
