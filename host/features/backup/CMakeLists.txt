# The cut and the format, which need neither Kafka nor a configuration.
shoal_library(shoal_backup_core
  SOURCES cut.cpp erasures.cpp export_files.cpp log_filler.cpp manifest.cpp
  LINKS shoal_codec shoal_journal)

shoal_library(shoal_backup PRECOMPILED lanes
  SOURCES backup.cpp bookmarks.cpp export_writer.cpp stored_application.cpp turn_pause.cpp
  LINKS shoal_backup_core shoal_routes shoal_services)
