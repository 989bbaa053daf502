# The deployments of several hosts over simulated peers, disks and lanes.
shoal_test(sim_deployments LABEL sim COMPUTES
           SOURCES deployment_host.cpp deployment_world.cpp deployment_world_test.cpp
           LINKS shoal_deployment_core)
