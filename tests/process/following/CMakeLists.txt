# Clients and web pages follow the states of entities.
if(NOT SHOAL_SANITIZER)
  set(page page)
endif()
shoal_process_tests(following SUBJECTS states limits cluster commits ${page} TIMEOUT 400
  ENVIRONMENT SHOAL_BINARY=$<TARGET_FILE:shoal> SHOAL_WATCHED_MODULE=$<TARGET_FILE:watched>
              SHOAL_PYTHON_BRIDGE=$<TARGET_FILE:shoal_python>)
shoal_full_tier(process_following_cluster process_following_commits)
if(page)
  shoal_full_tier(process_following_page)
endif()
