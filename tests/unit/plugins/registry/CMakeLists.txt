shoal_test(plugins_registry_test LABEL unit SOURCES registry_test.cpp LINKS registry_linked)
add_subdirectory(codecs)
