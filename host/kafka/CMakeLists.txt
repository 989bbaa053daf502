# Everything with librdkafka. What includes the headers of this folder needs none of librdkafka's.
find_package(spdlog REQUIRED)
pkg_check_modules(libsodium REQUIRED IMPORTED_TARGET libsodium)

shoal_library(shoal_kafka
  SOURCES
    broker_error.cpp
    client_config.cpp
    connect_envelope.cpp
    consumer_settings.cpp
    credential_watch.cpp
    group_assignment.cpp
    group_member.cpp
    group_reader.cpp
    handle_config.cpp
    json_key.cpp
    key_format.cpp
    lane_commits.cpp
    lane_consumer.cpp
    log_bridge.cpp
    newest_keys.cpp
    partitioner.cpp
    partitioner_choice.cpp
    fetch_pacer.cpp
    prefetch_limiter.cpp
    producer.cpp
    producing.cpp
    read_ahead.cpp
    record_cursor.cpp
    record_scan.cpp
    token_source.cpp
    topic_admin.cpp
    topic_name.cpp
    topic_sample.cpp
    topics.cpp
    transactional_producer.cpp
  LINKS shoal_config shoal_journal_kafka shoal_api shoal_process Threads::Threads)
target_link_libraries(shoal_kafka PRIVATE shoal_rdkafka spdlog::spdlog nlohmann_json::nlohmann_json
                                          PkgConfig::libsodium)

add_subdirectory(feed)
