add_subdirectory(host/kafka)
add_subdirectory(host/kafka/feed)
add_subdirectory(host/engine)
add_subdirectory(journal)
