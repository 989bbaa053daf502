# Stored data keeps its meaning, however a release arrives.
foreach(release 1 2 3)
  shoal_add_module(changes_${release} SOURCES changes_module.cpp LINKS shoal::json shoal::msgpack)
  target_compile_definitions(changes_${release} PRIVATE RELEASE=${release})
  list(APPEND environment SHOAL_CHANGES_${release}_MODULE=$<TARGET_FILE:changes_${release}>)
endforeach()
shoal_add_module(storage_faults SOURCES faults_module.cpp LINKS shoal::json)
list(APPEND environment SHOAL_FAULTS_MODULE=$<TARGET_FILE:storage_faults>)
shoal_process_tests(stored_data SUBJECTS faults ways_in TIMEOUT 600
  ENVIRONMENT SHOAL_BINARY=$<TARGET_FILE:shoal> ${environment})
