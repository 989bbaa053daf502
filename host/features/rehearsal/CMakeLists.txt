shoal_library(shoal_rehearsal PRECOMPILED lanes
  SOURCES child.cpp comparison.cpp entity_run.cpp observation.cpp rehearsals.cpp sample.cpp sampler.cpp
  LINKS shoal_lanes shoal_loading)
target_link_libraries(shoal_rehearsal PRIVATE nlohmann_json::nlohmann_json)
