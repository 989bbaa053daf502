shoal_test(plugins_word_count_test LABEL unit SOURCES word_count_test.cpp
           LINKS word-count_linked shoal::testkit)
