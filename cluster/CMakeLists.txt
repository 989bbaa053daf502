shoal_library(shoal_codec SOURCES codec.cpp version.cpp)
set_source_files_properties(version.cpp PROPERTIES COMPILE_DEFINITIONS SHOAL_VERSION="${PROJECT_VERSION}")

shoal_library(shoal_cluster
  SOURCES membership/agreement.cpp membership/downing.cpp membership/downing_strategy.cpp
          membership/downing_timeouts.cpp
          membership/failure_detector.cpp membership/joiner.cpp membership/leader_actions.cpp member.cpp
          membership/member_table.cpp membership/membership.cpp
          membership/membership_gossip.cpp membership/membership_join.cpp membership/membership_sync.cpp
          membership/node_metrics.cpp membership/phi.cpp membership/rumours.cpp membership/suspicion.cpp
          membership/view.cpp membership/watch_ring.cpp membership/wire.cpp
  LINKS shoal_codec)

add_subdirectory(sharding)
add_subdirectory(transport)
