shoal_library(shoal_sharding
  SOURCES asks.cpp candidates.cpp coordinator.cpp deployment.cpp election.cpp explanations.cpp files.cpp
          goals.cpp history.cpp home_table.cpp knowledge.cpp least_shards.cpp load.cpp pace.cpp planner.cpp
          plans.cpp region.cpp roster.cpp sharding.cpp steering.cpp survey.cpp troubles.cpp wire.cpp
  LINKS shoal_cluster)
