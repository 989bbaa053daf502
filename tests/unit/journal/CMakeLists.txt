set_directory_properties(PROPERTIES LABELS core)
find_package(rapidcheck REQUIRED)

shoal_test(unit_journal LABEL unit TIMEOUT 300
           SOURCES file/byte_flip_test.cpp chain_test.cpp file/compaction_test.cpp crc32c_test.cpp
                   file/data_file_test.cpp entity_records_test.cpp fields_test.cpp file/file_log_test.cpp
                   file/file_lane_log_test.cpp file/identity_test.cpp file/journal_reader_test.cpp
                   kafka/kafka_admin_rules_test.cpp kafka/kafka_catalog_test.cpp
                   kafka/commit_windows_test.cpp kafka/kafka_chain_test.cpp kafka/kafka_log_test.cpp
                   kafka/kafka_message_test.cpp file/log_property_test.cpp kafka/offset_rule_test.cpp
                   file/posix_storage_test.cpp record_codec_test.cpp file/sector_test.cpp
                   store/store_codec_test.cpp store_mark_test.cpp writer_test.cpp
                   fragments_test.cpp log_memory_test.cpp kafka/false_base_test.cpp
                   kafka/kafka_damage_test.cpp
                   kafka/kafka_bookmark_test.cpp file/file_bookmark_test.cpp kafka/topic_replicas_test.cpp
           THREADED file/log_thread_test.cpp
           LINKS shoal_journal_sim rapidcheck)

shoal_test(unit_journal_kafka LABEL unit
           SOURCES kafka/fetch_wait_test.cpp kafka/kafka_connections_test.cpp kafka/repeated_failures_test.cpp
           LINKS shoal_journal_kafka shoal_rdkafka)

shoal_test(unit_state_store LABEL unit
           SOURCES store/rocks_crash_test.cpp store/rocks_rows_test.cpp store/rocks_state_store_test.cpp
                   store/store_sweeper_test.cpp
           LINKS shoal_state_store PkgConfig::ROCKSDB)
