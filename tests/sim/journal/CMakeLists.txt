# A disk in memory and processes on it, for the journal's tests.
add_library(shoal_journal_sim STATIC fiber.cpp kafka_memory.cpp log_bugs.cpp log_oracle.cpp log_process.cpp
                                     log_reader.cpp log_scenarios.cpp
                                     log_world.cpp memory_disk.cpp owner.cpp)
target_include_directories(shoal_journal_sim PUBLIC ${PROJECT_SOURCE_DIR})
find_package(Boost 1.74 CONFIG REQUIRED COMPONENTS context)
target_link_libraries(shoal_journal_sim PUBLIC shoal_journal Boost::context PRIVATE shoal_options)
shoal_precompiled(shoal_journal_sim libraries)

shoal_test(sim_journal LABEL sim TIMEOUT 300 COMPUTES
           SOURCES crash_test.cpp found_test.cpp log_world_test.cpp
           ONCE planted_bugs_test.cpp LINKS shoal_journal_sim)

# The same of the Kafka log, on a topic in memory.
shoal_test(sim_kafka_journal LABEL sim TIMEOUT 300 COMPUTES
           SOURCES kafka_bugs.cpp kafka_process.cpp kafka_world.cpp kafka_world_test.cpp
           ONCE kafka_planted_bugs_test.cpp
           LINKS shoal_journal_sim)

# Exports of both logs while they are being written, and imports into both.
shoal_test(sim_backup LABEL sim TIMEOUT 300 COMPUTES
           SOURCES backup_world.cpp backup_test.cpp ../../unit/host/features/backup/export_format_test.cpp
           LINKS shoal_backup_core shoal_journal_sim)

shoal_quick_tier(sim_journal.log_world sim_kafka_journal.kafka_world)
