shoal_library(shoal_sources PRECOMPILED lanes
  SOURCES
    cluster_type.cpp
    commit_note.cpp
    fed_types.cpp
    group_memberships.cpp
    group_watch.cpp
    log_identity.cpp
    misplaced_records.cpp
    module_offsets.cpp
    next_layouts.cpp
    offset_verdict.cpp
    output_topics.cpp
    output_watch.cpp
    seek_targets.cpp
    shard_counts.cpp
    source.cpp
    source_controller.cpp
    source_list.cpp
    source_message.cpp
    source_opener.cpp
    source_outline.cpp
    source_progress.cpp
    source_report.cpp
    start_offsets.cpp
    topic_finder.cpp
    topic_watch.cpp
  LINKS shoal_kafka shoal_lanes shoal_process)
