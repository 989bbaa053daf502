shoal_library(shoal_host_sharding
  SOURCES
    coordinator_log.cpp
  LINKS shoal_journal shoal_sharding)
