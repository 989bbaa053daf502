shoal_library(shoal_storage PRECOMPILED lanes
  SOURCES
    abandoned_logs.cpp
    application_writer.cpp
    file_journal.cpp
    journal.cpp
    journal_claim.cpp
    journal_lock.cpp
    journal_memory.cpp
    journal_revisions.cpp
    kafka_journal.cpp
    kafka_requirements.cpp
    kafka_shard_logs.cpp
    lane_stores.cpp
    revision_log.cpp
    shard_logs.cpp
  LINKS shoal_application shoal_host_base shoal_host_sharding shoal_journal_kafka shoal_sources
        shoal_state_store shoal_transactions)
target_link_libraries(shoal_storage PRIVATE nlohmann_json::nlohmann_json)
