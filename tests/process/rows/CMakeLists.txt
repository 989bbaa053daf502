# Rows (shoal::Map, Set and Deque) equal an oracle, whatever happens to their hosts.
foreach(version 1 2)
  shoal_add_module(catalog_${version} SOURCES catalog_module.cpp LINKS shoal::json shoal::msgpack)
  target_compile_definitions(catalog_${version} PRIVATE CATALOG_VERSION=${version})
endforeach()
set(catalog_environment SHOAL_BINARY=$<TARGET_FILE:shoal> SHOAL_CATALOG_1_MODULE=$<TARGET_FILE:catalog_1>
                        SHOAL_CATALOG_2_MODULE=$<TARGET_FILE:catalog_2>)
shoal_process_tests(rows SUBJECTS host cluster LONG million TIMEOUT 600 ENVIRONMENT ${catalog_environment})
if(NOT SHOAL_SANITIZER)  # whose library must be loaded first
  add_library(slow_disk MODULE slow_disk.cpp)
  set_target_properties(slow_disk PROPERTIES LIBRARY_OUTPUT_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR})
  shoal_process_tests(rows SUBJECTS disk TIMEOUT 600
    ENVIRONMENT ${catalog_environment} SHOAL_SLOW_DISK=$<TARGET_FILE:slow_disk>)
endif()
