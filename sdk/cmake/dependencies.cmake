# Completes the imported targets of a project outside Shoal's tree, whether it has found the installed package
# or has fetched the sources.

# The system's msgpack-cxx is preferred to `copy`, because the project may also use it directly. Rows and
# windows need it, too, so it does not depend on the component.
function(_shoal_find_msgpack copy)
  find_path(SHOAL_MSGPACK_INCLUDE_DIR msgpack.hpp)
  if(copy)
    find_path(SHOAL_MSGPACK_INCLUDE_DIR msgpack.hpp NO_DEFAULT_PATH NO_CMAKE_FIND_ROOT_PATH PATHS "${copy}")
  endif()
  if(SHOAL_MSGPACK_INCLUDE_DIR)
    set_property(TARGET shoal::sdk APPEND PROPERTY
                 INTERFACE_INCLUDE_DIRECTORIES "${SHOAL_MSGPACK_INCLUDE_DIR}")
  endif()
endfunction()

# Optimizing the testkit fully would take longer than most tests run.
function(_shoal_compile_testkit)
  get_property(languages GLOBAL PROPERTY ENABLED_LANGUAGES)
  if(NOT "CXX" IN_LIST languages)
    return()
  endif()
  if(NOT TARGET shoal_compiled_testkit)
    add_library(shoal_compiled_testkit STATIC EXCLUDE_FROM_ALL
                "${CMAKE_CURRENT_FUNCTION_LIST_DIR}/testkit.cpp")
    get_target_property(headers shoal::testkit INTERFACE_INCLUDE_DIRECTORIES)
    target_include_directories(shoal_compiled_testkit SYSTEM PRIVATE ${headers})
    target_link_libraries(shoal_compiled_testkit PRIVATE shoal::sdk)
    target_compile_definitions(shoal_compiled_testkit PUBLIC SHOAL_COMPILED_TESTKIT)
    target_compile_options(shoal_compiled_testkit PRIVATE -Og -g1)
    set_target_properties(shoal_compiled_testkit PROPERTIES POSITION_INDEPENDENT_CODE ON)
  endif()
  set_property(TARGET shoal::testkit APPEND PROPERTY INTERFACE_LINK_LIBRARIES shoal_compiled_testkit)
endfunction()
