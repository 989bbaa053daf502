shoal_test(modules_test LABEL unit
           SOURCES check_test.cpp config_view_test.cpp elf_check_test.cpp event_table_test.cpp
                   handshake_test.cpp module_directories_test.cpp module_file_test.cpp noexec_test.cpp
                   format_test.cpp known_type_test.cpp registry_test.cpp
           THREADED decoded_objects_test.cpp host_table_test.cpp
           LINKS shoal_journal shoal_modules shoal_module_fixtures)
