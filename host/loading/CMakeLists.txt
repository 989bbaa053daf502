shoal_library(shoal_loading PRECOMPILED lanes
  SOURCES
    default_durability.cpp
    ended_generations.cpp
    loading_status.cpp
    module_files.cpp
    module_fit.cpp
    module_info.cpp
    module_loading.cpp
    module_runtime.cpp
    module_trial.cpp
    restart_advice.cpp
    revision_check.cpp
    shape_guard.cpp
    sink_writers.cpp
    type_policies.cpp
    type_rollouts.cpp
    type_discovery.cpp
  LINKS shoal_application shoal_host_base shoal_sources shoal_strategies)
target_link_libraries(shoal_loading PRIVATE nlohmann_json::nlohmann_json)
