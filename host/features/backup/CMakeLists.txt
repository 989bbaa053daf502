# The cut and the format, which need neither Kafka nor a configuration.
shoal_library(shoal_backup_core
  SOURCES cut.cpp erasures.cpp export_files.cpp log_filler.cpp manifest.cpp
  LINKS shoal_codec shoal_journal)

shoal_library(shoal_backup PRECOMPILED lanes
  SOURCES backup.cpp bookmarks.cpp export_writer.cpp stored_application.cpp turn_pause.cpp
    reshard/layout_choice.cpp reshard/layout_keys.cpp reshard/moved_asks.cpp reshard/moved_ledgers.cpp
    reshard/moved_tells.cpp reshard/record_split.cpp reshard/resharder.cpp reshard/shard_ledgers.cpp
  LINKS shoal_backup_core shoal_routes shoal_services)
