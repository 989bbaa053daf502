# Production lanes on the disk in memory of the journal's simulator.
shoal_test(sim_lanes LABEL sim TIMEOUT 300 COMPUTES PRECOMPILED lane_tests
           SOURCES erasure_oracle.cpp lane_bugs.cpp lane_host.cpp lane_oracle.cpp lane_scenarios.cpp
                   lane_world.cpp lane_world_erasures.cpp lane_world_pipelines.cpp lane_world_quiet.cpp
                   lane_world_replacements.cpp lane_world_skips.cpp
                   lane_world_test.cpp machine_states.cpp memory_topics.cpp
                   memory_transaction_client.cpp memory_transactions.cpp
                   crashes/crash_world.cpp crashes/crash_world_test.cpp
                   moves/moves_test.cpp moves/moves_world.cpp
                   resume_watch.cpp spoiled_log.cpp
           ONCE lane_planted_bugs_test.cpp moves/moves_planted_bugs_test.cpp
           LINKS shoal_journal_sim shoal_lanes shoal_module_fixtures shoal_pipelines_sim shoal_transactions)

shoal_test(sim_groups LABEL sim TIMEOUT 300 COMPUTES PRECOMPILED lane_tests
           SOURCES groups/group_world.cpp groups/group_world_test.cpp memory_topics.cpp
           LINKS shoal_journal_sim shoal_lanes)

shoal_test(sim_letters LABEL sim TIMEOUT 300 COMPUTES PRECOMPILED lane_tests
           SOURCES letters/letter_world.cpp letters/letter_world_test.cpp host_succession.cpp
                   memory_topics.cpp
           LINKS shoal_journal_sim shoal_lanes)

shoal_test(sim_kept_tells LABEL sim TIMEOUT 300 COMPUTES PRECOMPILED lane_tests
           SOURCES kept/kept_world.cpp kept/kept_world_test.cpp host_succession.cpp memory_topics.cpp
           LINKS shoal_journal_sim shoal_lanes)

shoal_test(sim_forwarding LABEL sim TIMEOUT 300 COMPUTES PRECOMPILED lane_tests
           SOURCES forwarding/forward_world.cpp forwarding/forward_world_test.cpp
                   forwarding/merge_test.cpp host_succession.cpp memory_topics.cpp
           LINKS shoal_journal_sim shoal_lanes)

shoal_test(sim_rows LABEL sim COMPUTES PRECOMPILED lane_tests
           SOURCES machine_states.cpp rows_world_test.cpp
           LINKS shoal_backup_core shoal_lanes)

shoal_test(sim_event_time LABEL sim TIMEOUT 300 COMPUTES PRECOMPILED lane_tests
           SOURCES ../hosts/host_logs.cpp ../hosts/sections.cpp event_time/time_bugs.cpp
                   event_time/time_host.cpp event_time/time_plan.cpp event_time/time_reset.cpp
                   event_time/time_world.cpp event_time/time_world_test.cpp event_time/window_type.cpp
                   machine_states.cpp memory_topics.cpp resume_watch.cpp
           ONCE event_time/time_planted_bugs_test.cpp
           LINKS shoal_journal_sim shoal_lanes)
if(NOT SHOAL_SANITIZER)
  shoal_full_tier(sim_lanes.lane_planted_bugs sim_event_time.event_time/time_planted_bugs)
endif()
