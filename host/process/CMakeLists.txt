# A library of its own, so that the module loader does not depend on the journal.
shoal_library(shoal_child_process SOURCES child_process.cpp)

shoal_library(shoal_process
  SOURCES
    data_directory.cpp
    free_memory.cpp
    log_line.cpp
    log_writer.cpp
    logging.cpp
    memory_limit.cpp
    process_status.cpp
    service_notifier.cpp
    stop_guard.cpp
    stop_signals.cpp
    version.cpp
  LINKS shoal_child_process shoal_config shoal_journal Threads::Threads)
target_link_libraries(shoal_process PRIVATE nlohmann_json::nlohmann_json spdlog::spdlog)
set_source_files_properties(version.cpp PROPERTIES COMPILE_DEFINITIONS SHOAL_VERSION="${PROJECT_VERSION}")
