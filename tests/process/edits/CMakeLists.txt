# `shoal entity set` and `shoal entity import`, and all commands with awkward ids.
foreach(version 1 2)
  shoal_add_module(purse_${version} SOURCES purse_module.cpp LINKS shoal::json shoal::msgpack)
  target_compile_definitions(purse_${version} PRIVATE PURSE_VERSION=${version})
endforeach()
shoal_process_tests(edits SUBJECTS host cluster awkward_text TIMEOUT 600
  ENVIRONMENT SHOAL_BINARY=$<TARGET_FILE:shoal> SHOAL_PURSE_1_MODULE=$<TARGET_FILE:purse_1>
              SHOAL_PURSE_2_MODULE=$<TARGET_FILE:purse_2>)
shoal_full_tier(process_edits_cluster process_edits_awkward_text)
