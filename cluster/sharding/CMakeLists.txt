shoal_library(shoal_sharding
  SOURCES candidates.cpp coordinator.cpp election.cpp home_table.cpp placement.cpp planner.cpp region.cpp
          roster.cpp sharding.cpp troubles.cpp wire.cpp
  LINKS shoal_cluster)
