add_subdirectory(aircraft)
add_subdirectory(least-load)
add_subdirectory(order-lookup)
add_subdirectory(word-count)
