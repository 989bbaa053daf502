# Whole hosts in the world of the cluster's simulator.
shoal_test(sim_hosts LABEL sim TIMEOUT 300 COMPUTES PRECOMPILED lane_tests
           SOURCES ../lanes/lane_oracle.cpp ../lanes/machine_states.cpp ../lanes/memory_topics.cpp
                   ../lanes/resume_watch.cpp clients.cpp failed_seeds_test.cpp
                   host.cpp host_logs.cpp host_types.cpp hosts_test.cpp hosts_world.cpp message_oracle.cpp
                   pipeline_stories.cpp random_runs.cpp replica_oracle.cpp replica_stories.cpp scenarios.cpp
                   sections.cpp stories.cpp watched_topics.cpp worker_oracle.cpp
           ONCE hosts_planted_bugs_test.cpp
           LINKS shoal_host_sharding shoal_journal_sim shoal_lanes shoal_module_fixtures shoal_pipelines_sim
                 shoal_sim)
shoal_quick_tier(sim_hosts.hosts)
