# Test modules that use the JSON codec share one precompiled header. Parsing takes a third of their time.
if(CMAKE_UNITY_BUILD AND CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  shoal_precompiled_target(sdk <shoal/shoal.hpp> <shoal/json.hpp>)
  target_link_libraries(precompiled_sdk PRIVATE shoal::json)
  target_compile_definitions(precompiled_sdk PRIVATE SHOAL_COMPILED_CODEC_JSON)
  set_target_properties(precompiled_sdk PROPERTIES VISIBILITY_INLINES_HIDDEN ON)
endif()

# shoal_precompile_sdk(FOLDER…): gives that header to the modules that shoal_add_module has defined in these
# folders and below them.
function(shoal_precompile_sdk)
  set(folders ${ARGN})
  while(folders)
    list(POP_FRONT folders folder)
    get_directory_property(subfolders DIRECTORY ${folder} SUBDIRECTORIES)
    list(APPEND folders ${subfolders})
    get_directory_property(targets DIRECTORY ${folder} BUILDSYSTEM_TARGETS)
    list(FILTER targets INCLUDE REGEX "_linked$")
    foreach(target ${targets})
      get_target_property(links ${target} LINK_LIBRARIES)
      if("shoal::json" IN_LIST links)
        # This must follow the deferred call of shoal_add_module, which appends to PRECOMPILE_HEADERS.
        cmake_language(EVAL CODE
          "cmake_language(DEFER DIRECTORY [[${CMAKE_SOURCE_DIR}]] CALL shoal_precompiled ${target} sdk)")
      endif()
    endforeach()
  endwhile()
endfunction()
