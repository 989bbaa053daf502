# The dashboard's files, as a C++ source that defines `dashboard_files`.
find_program(GZIP gzip REQUIRED)
file(GLOB_RECURSE files CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR}
     *.css *.html *.js *.svg *.LICENSE)
set(source ${CMAKE_CURRENT_BINARY_DIR}/dashboard_files.cpp)
add_custom_command(
  OUTPUT ${source}
  COMMAND ${CMAKE_COMMAND} -DGZIP=${GZIP} "-DFILES=${files}" -DOUTPUT=${source} -P embed.cmake
  DEPENDS ${files} embed.cmake
  WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR}
  COMMENT "Embedding the dashboard"
  VERBATIM)
add_library(shoal_dashboard STATIC ${source})
target_include_directories(shoal_dashboard PRIVATE ${PROJECT_SOURCE_DIR})
target_link_libraries(shoal_dashboard PRIVATE shoal_base)
