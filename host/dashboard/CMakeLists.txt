# The dashboard's files, as a C++ source that defines `dashboard_files`.
find_program(GZIP gzip REQUIRED)
file(GLOB_RECURSE files CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR}
     *.css *.html *.js *.svg)
set(paths ${files})

# Adds these files of an npm package, and its licence, to the page's folder `vendor`.
function(vendor package)
  shoal_archive(archive ${package})
  cmake_path(GET package FILENAME package)  # without its scope
  set(unpacked ${CMAKE_CURRENT_BINARY_DIR}/${package})
  file(ARCHIVE_EXTRACT INPUT ${archive} DESTINATION ${unpacked})
  file(MAKE_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR}/vendor)
  file(RENAME ${unpacked}/package/LICENSE ${unpacked}/package/${package}.LICENSE)
  foreach(file ${ARGN} ${package}.LICENSE)
    cmake_path(GET file FILENAME name)
    file(COPY_FILE ${unpacked}/package/${file} ${CMAKE_CURRENT_BINARY_DIR}/vendor/${name} ONLY_IF_DIFFERENT)
    list(APPEND files vendor/${name})
    list(APPEND paths ${CMAKE_CURRENT_BINARY_DIR}/vendor/${name})
  endforeach()
  file(REMOVE_RECURSE ${unpacked})
  install(FILES ${CMAKE_CURRENT_BINARY_DIR}/vendor/${package}.LICENSE DESTINATION share/doc/shoal/licences
          RENAME ${package}.txt COMPONENT licences)
  return(PROPAGATE files paths)
endfunction()
vendor(@dagrejs/dagre dist/dagre.esm.js)
vendor(lit-html lit-html.js)
vendor(uplot dist/uPlot.iife.min.js dist/uPlot.min.css)

set(source ${CMAKE_CURRENT_BINARY_DIR}/dashboard_files.cpp)
add_custom_command(
  OUTPUT ${source}
  COMMAND ${CMAKE_COMMAND} -DGZIP=${GZIP} "-DFILES=${files}" "-DPATHS=${paths}" -DOUTPUT=${source}
          -P embed.cmake
  DEPENDS ${paths} embed.cmake
  WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR}
  COMMENT "Embedding the dashboard"
  VERBATIM)
add_library(shoal_dashboard STATIC ${source})
target_include_directories(shoal_dashboard PRIVATE ${PROJECT_SOURCE_DIR})
target_link_libraries(shoal_dashboard PRIVATE shoal_base)
