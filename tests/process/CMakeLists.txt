# Tests of the built programs as a user meets them. A folder a subject.
add_subdirectory(calls)
add_subdirectory(cluster)
if(NOT SHOAL_SANITIZER)  # which has its own words for a crash
  add_subdirectory(crash)
endif()
add_subdirectory(demo)
add_subdirectory(durable)
if(NOT SHOAL_SANITIZER)  # a user's project has none
  add_subdirectory(edit_loop)
endif()
add_subdirectory(feed)
add_subdirectory(hot_loading)
add_subdirectory(log)
add_subdirectory(memory)
add_subdirectory(metrics)
add_subdirectory(notify)
add_subdirectory(reload)
add_subdirectory(failures)
