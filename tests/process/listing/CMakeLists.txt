# `shoal entity list` names every entity once, and `shoal entity show` has its pending work.
foreach(version 1 2)
  shoal_add_module(census_${version} SOURCES census_module.cpp LINKS shoal::json shoal::msgpack)
  target_compile_definitions(census_${version} PRIVATE CENSUS_VERSION=${version})
endforeach()
shoal_process_tests(listing SUBJECTS host cluster stuck TIMEOUT 600
  ENVIRONMENT SHOAL_BINARY=$<TARGET_FILE:shoal> SHOAL_CENSUS_1_MODULE=$<TARGET_FILE:census_1>
              SHOAL_CENSUS_2_MODULE=$<TARGET_FILE:census_2>)
shoal_full_tier(process_listing_stuck)
