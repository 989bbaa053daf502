find_package(OpenSSL REQUIRED)
# Only the tar reader is linked. The shared library would bring libxml2 and ICU, which have 35 MB.
find_library(ARCHIVE_LIBRARY NAMES libarchive.a archive REQUIRED)
find_package(nlohmann_json REQUIRED)

# What reads a module's file and settings and loads nothing.
shoal_library(shoal_module_input
  SOURCES bundle.cpp config_view.cpp elf_check.cpp elf_rewrite.cpp file_hash.cpp lasting_imports.cpp
          module_directories.cpp module_file.cpp stored_shapes.cpp)
target_link_libraries(shoal_module_input PRIVATE ${ARCHIVE_LIBRARY} OpenSSL::Crypto
                                                 nlohmann_json::nlohmann_json)

shoal_library(shoal_modules
  SOURCES behaviour.cpp bounded_writer.cpp check.cpp decoded_objects.cpp entity_type.cpp event_table.cpp
          format.cpp generation.cpp handshake.cpp host_table.cpp known_type.cpp loader.cpp logged_error.cpp
          mapping.cpp module_interface.cpp noexec.cpp process_libraries.cpp registry.cpp
          state_fields.cpp temporary_directory.cpp thread_exits.cpp type_state.cpp
  LINKS shoal_module_input)
target_link_libraries(shoal_modules PRIVATE shoal_api shoal_child_process shoal_config ${CMAKE_DL_LIBS}
                                            nlohmann_json::nlohmann_json)
target_link_options(shoal_modules INTERFACE LINKER:--export-dynamic-symbol=shoal_bundle_dlopen)
