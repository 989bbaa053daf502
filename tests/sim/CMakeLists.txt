if(SHOAL_TESTS)
  # The simulators compute for minutes, a third of it in the C library's allocator.
  if(NOT SHOAL_SANITIZER)
    find_package(mimalloc REQUIRED)
    link_libraries(mimalloc)
  endif()
  add_subdirectory(journal)
endif()
# Each runs in one thread, where the thread sanitizer has nothing to see.
if(SHOAL_SANITIZER STREQUAL "thread")
  return()
endif()

# The world and its figures, for tests and benches.
add_library(shoal_sim STATIC bugs.cpp oracles.cpp scenarios.cpp world.cpp)
target_include_directories(shoal_sim PUBLIC ${PROJECT_SOURCE_DIR})
target_link_libraries(shoal_sim PUBLIC shoal_cluster PRIVATE shoal_options)
add_subdirectory(sharding)
if(SHOAL_SANITIZER)
  # Without optimization the scenarios take ten minutes. The precompiled headers are made without it.
  target_compile_options(shoal_sim PRIVATE -O1)
  target_compile_options(shoal_cluster PRIVATE -O1)
  set_target_properties(shoal_cluster PROPERTIES DISABLE_PRECOMPILE_HEADERS ON)
else()
  add_executable(sim_report report.cpp sharding/load_day.cpp)
  target_link_libraries(sim_report PRIVATE shoal_sharding_sim shoal::testkit shoal_options)
endif()

if(SHOAL_TESTS)
  add_subdirectory(deployments)
  add_subdirectory(hosts)
  add_subdirectory(lanes)
  add_subdirectory(pipelines)
  add_subdirectory(sessions)
  shoal_test(sim_cluster LABEL sim TIMEOUT 300 COMPUTES
             SOURCES cluster_test.cpp ONCE planted_bugs_test.cpp replay_test.cpp LINKS shoal_sim)
  shoal_quick_tier(sim_cluster.cluster)
  if(NOT SHOAL_SANITIZER)
    add_test(NAME sim.no_bugs_in_what_users_run
             COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/no_bugs_in.py
                     ${CMAKE_CURRENT_SOURCE_DIR}/bugs.cpp 17 $<TARGET_FILE:sim_cluster> $<TARGET_FILE:shoal>)
    add_test(NAME sim.no_journal_bugs_in_what_users_run
             COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/no_bugs_in.py
                     ${CMAKE_CURRENT_SOURCE_DIR}/journal/log_bugs.cpp 8 $<TARGET_FILE:sim_journal>
                     $<TARGET_FILE:shoal>)
    add_test(NAME sim.no_lane_bugs_in_what_users_run
             COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/no_bugs_in.py
                     ${CMAKE_CURRENT_SOURCE_DIR}/lanes/lane_bugs.cpp 10 $<TARGET_FILE:sim_lanes>
                     $<TARGET_FILE:shoal>)
    set_tests_properties(sim.no_bugs_in_what_users_run sim.no_journal_bugs_in_what_users_run
                         sim.no_lane_bugs_in_what_users_run
                         PROPERTIES LABELS sim TIMEOUT 60)
  endif()
endif()
