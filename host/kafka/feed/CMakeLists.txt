find_package(ZLIB REQUIRED)
find_package(nlohmann_json 3.11 REQUIRED)
find_path(CSV_INCLUDE_DIR csv.h REQUIRED)
find_library(CSV_LIBRARY csv REQUIRED)

# What needs no broker.
shoal_library(shoal_csv
  SOURCES
    csv_input.cpp
    csv_json.cpp
    csv_reader.cpp
    csv_rows.cpp)
target_include_directories(shoal_csv SYSTEM PRIVATE ${CSV_INCLUDE_DIR})
target_link_libraries(shoal_csv PRIVATE nlohmann_json::nlohmann_json ZLIB::ZLIB ${CSV_LIBRARY})

shoal_library(shoal_feed
  SOURCES
    feed_acknowledgements.cpp
    feed_csv.cpp
    feed_progress.cpp
    feed_topic.cpp
    mock_cluster.cpp
  LINKS shoal_csv shoal_kafka shoal_process)
target_link_libraries(shoal_feed PRIVATE shoal_rdkafka spdlog::spdlog)
target_link_options(shoal_feed INTERFACE LINKER:--export-dynamic-symbol=accept)
