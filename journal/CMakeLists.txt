pkg_check_modules(ISAL REQUIRED IMPORTED_TARGET GLOBAL libisal)
shoal_library(shoal_journal
  SOURCES chain.cpp file/chunk_filler.cpp file/claim_files.cpp file/commit_buffer.cpp file/compaction.cpp
          crc32c.cpp file/data_file.cpp entity_records.cpp file/file_log.cpp file/file_lane_log.cpp
          file/volume_index.cpp file/identity.cpp ids.cpp file/journal_reader.cpp
          kafka/kafka_admin_rules.cpp kafka/kafka_catalog.cpp kafka/kafka_chain.cpp kafka/kafka_log.cpp
          kafka/kafka_message.cpp kafka/commit_windows.cpp fragments.cpp log_memory.cpp file/note_files.cpp
          kafka/kafka_shard.cpp file/log_read.cpp file/log_scan.cpp file/log_thread.cpp
          file/posix_storage.cpp file/read_plan.cpp record_codec.cpp record_sums.cpp file/sector.cpp
          store/store_codec.cpp store_mark.cpp store/store_queue.cpp store/store_sweeper.cpp
          store/store_thread.cpp writer.cpp file/writer_file.cpp file/file_observer.cpp
          kafka/kafka_observer.cpp file/file_tail.cpp kafka/kafka_tail.cpp kafka/topic_replicas.cpp
          file/file_follower.cpp file/followed_logs.cpp kafka/kafka_follower.cpp state_store.cpp
          bookmark.cpp file/read_cursor.cpp file/volume_indexes.cpp
  LINKS Threads::Threads)
target_link_libraries(shoal_journal PRIVATE PkgConfig::ISAL)
# An object of its own, which tests/compat replaces.
set_source_files_properties(record_codec.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

# The Kafka log's clients. Only fetch_wait, first_messages, kafka_config, kafka_connections,
# kafka_credentials, kafka_handles, kafka_requests and partition_scans expose librdkafka's headers.
find_package(OpenSSL 3 REQUIRED)
shoal_library(shoal_journal_kafka
  SOURCES kafka/fetch_queue.cpp kafka/first_messages.cpp kafka/kafka_admin.cpp kafka/kafka_client.cpp
          kafka/kafka_config.cpp kafka/kafka_connections.cpp kafka/kafka_credentials.cpp
          kafka/kafka_handles.cpp kafka/kafka_requests.cpp kafka/kafka_topic_monitor.cpp
          kafka/partition_scans.cpp kafka/fetch_wait.cpp
  LINKS shoal_journal shoal_rdkafka)
target_link_libraries(shoal_journal_kafka PRIVATE OpenSSL::SSL)

# Beside the logs, so that who needs these alone links no database.
pkg_check_modules(ROCKSDB REQUIRED IMPORTED_TARGET GLOBAL rocksdb)
shoal_library(shoal_state_store
  SOURCES store/rocks_disk.cpp store/rocks_opening.cpp store/rocks_options.cpp store/rocks_state_store.cpp
  LINKS shoal_journal)
target_link_libraries(shoal_state_store PRIVATE PkgConfig::ROCKSDB)
