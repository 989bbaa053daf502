add_library(shoal_sharding_sim STATIC ailments.cpp reader_model.cpp sharding_bugs.cpp sharding_oracle.cpp
                                      sharding_world.cpp)
target_link_libraries(shoal_sharding_sim PUBLIC shoal_sharding shoal_sim PRIVATE shoal_options)
shoal_precompiled(shoal_sharding_sim libraries)

if(SHOAL_TESTS)
  shoal_test(sim_sharding LABEL sim TIMEOUT 300 COMPUTES
             SOURCES deployment_runs.cpp faults.cpp model_strategies.cpp move_oracle.cpp random_runs.cpp
                     request_oracle.cpp sharding_test.cpp stories.cpp strategy_runs.cpp strategy_stories.cpp
                     strategy_world.cpp stall_stories.cpp split_stories.cpp reader_stories.cpp
                     reopen_runs.cpp reopen_world.cpp
             ONCE large_cluster_test.cpp sharding_planted_bugs_test.cpp LINKS shoal_sharding_sim)
  shoal_quick_tier(sim_sharding.sharding)
endif()
