shoal_library(shoal_sources
  SOURCES
    cluster_type.cpp
    commit_note.cpp
    group_watch.cpp
    log_identity.cpp
    module_offsets.cpp
    offset_verdict.cpp
    output_topics.cpp
    source_controller.cpp
    source_message.cpp
    source_progress.cpp
    source_starts.cpp
    source_topics.cpp
    source_types.cpp
    source_watch.cpp
  LINKS shoal_kafka shoal_lanes shoal_process)
