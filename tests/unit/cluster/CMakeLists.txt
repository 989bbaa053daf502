set_directory_properties(PROPERTIES LABELS core)

shoal_test(unit_cluster LABEL unit
           SOURCES membership/downing_strategy_test.cpp membership/failure_detector_test.cpp
                   membership/joiner_test.cpp member_test.cpp
                   membership/member_table_test.cpp membership/membership_test.cpp
                   membership/node_metrics_test.cpp membership/rumours_test.cpp
                   membership/wire_test.cpp codec_test.cpp
           LINKS shoal_cluster)

shoal_test(unit_sharding LABEL unit
           SOURCES sharding/allocation/least_shards_test.cpp sharding/arbitration/election_test.cpp
                   sharding/arbitration/standalone_claim_test.cpp
                   sharding/coordinator/history_test.cpp sharding/coordinator/planner_test.cpp
                   sharding/coordinator/admin_requests_test.cpp sharding/protocol/home_table_test.cpp
                   sharding/protocol/region_test.cpp sharding/protocol/member_list_test.cpp
                   sharding/protocol/wire_test.cpp sharding/sharding_test.cpp
                   sharding/health/member_health_test.cpp sharding/health/stall_watch_test.cpp
                   sharding/health/clock_watch_test.cpp
                   sharding/coordinator/standbys_test.cpp sharding/protocol/readers_test.cpp
           LINKS shoal_sharding)

add_subdirectory(transport)
