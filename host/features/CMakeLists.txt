# The sources are found by their folders, so a new feature needs no line here.
file(GLOB route_sources CONFIGURE_DEPENDS */routes/*.cpp diagnostics/overview/*.cpp)
file(GLOB lane_sources CONFIGURE_DEPENDS */lane/*.cpp)
file(GLOB control_sources CONFIGURE_DEPENDS */*.cpp)

# The handlers that tests and fuzzers run without a host.
shoal_library(shoal_routes SOURCES ${route_sources} LINKS shoal_router)
target_link_libraries(shoal_routes PRIVATE nlohmann_json::nlohmann_json)
set_target_properties(shoal_routes PROPERTIES UNITY_BUILD_BATCH_SIZE 40)

# The engine with the features' lane parts, which is all that a simulator needs.
shoal_library(shoal_lanes PRECOMPILED lanes SOURCES lane_parts.cpp ${lane_sources}
  LINKS shoal_api shoal_engine)
target_compile_definitions(shoal_lanes PRIVATE XXH_INLINE_ALL)

# These have libraries of their own.
foreach(feature backup rehearsal tracing)
  add_subdirectory(${feature})
  list(FILTER control_sources EXCLUDE REGEX "/${feature}/[^/]+$")
endforeach()

shoal_library(shoal_features PRECOMPILED lanes
  SOURCES feature_list.cpp ${control_sources}
  LINKS shoal_backup shoal_lanes shoal_rehearsal shoal_routes shoal_services shoal_tracing)
target_link_libraries(shoal_features PRIVATE nlohmann_json::nlohmann_json)
