# The workload and the oracle of the delivery guarantees, for the simulators of lanes and hosts.
add_library(shoal_pipelines_sim STATIC pipeline_maker.cpp pipeline_oracle.cpp pipelines.cpp replacements.cpp)
target_link_libraries(shoal_pipelines_sim PUBLIC shoal_lanes shoal_module_fixtures PRIVATE shoal_options)
shoal_precompiled(shoal_pipelines_sim lanes)
