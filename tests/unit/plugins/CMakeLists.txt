add_subdirectory(aircraft)
add_subdirectory(least-load)
