find_package(ZLIB REQUIRED)

shoal_test(unit_host_kafka LABEL unit
  SOURCES
    client_config_test.cpp
    token_source_test.cpp
    json_key_test.cpp
    key_format_test.cpp
    partitioner_choice_test.cpp
    partitioner_test.cpp
    fetch_pacer_test.cpp
    prefetch_limiter_test.cpp
    record_cursor_test.cpp
  LINKS shoal_kafka)
# The parts of `shoal feed csv` that need no broker.
shoal_test(unit_host_kafka_feed LABEL unit
  SOURCES
    feed/csv_json_test.cpp
    feed/csv_reader_test.cpp
    feed/csv_rows_test.cpp
    feed/feed_progress_test.cpp
  LINKS shoal_feed ZLIB::ZLIB)
