shoal_test(plugins_topic_test LABEL unit SOURCES topic_test.cpp LINKS topic_linked shoal::testkit)
