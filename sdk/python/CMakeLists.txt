# The target shoal_python makes the importable package python/shoal in the build tree: the bridge, the stub,
# and links to the sources. It needs only Python's headers, and no other target of the product depends on it.
file(GLOB header_directories /usr/include/python3.1[1-9])
find_path(SHOAL_PYTHON_INCLUDE_DIR Python.h PATHS ${header_directories} NO_DEFAULT_PATH
          DOC "The headers of Python 3.11 or later")
if(NOT SHOAL_PYTHON_INCLUDE_DIR OR SHOAL_SANITIZER)
  return()
endif()

set(package ${CMAKE_BINARY_DIR}/python/shoal)
file(GLOB sources CONFIGURE_DEPENDS shoal/*.py shoal/*.pyi shoal/py.typed)
file(MAKE_DIRECTORY ${package})
foreach(source ${sources})
  get_filename_component(name ${source} NAME)
  file(CREATE_LINK ${source} ${package}/${name} SYMBOLIC)
endforeach()

add_library(shoal_python_stub MODULE native/stub.cpp)
target_link_libraries(shoal_python_stub PRIVATE shoal_sdk shoal_options ${CMAKE_DL_LIBS})
target_link_options(shoal_python_stub PRIVATE
  LINKER:--version-script=${CMAKE_CURRENT_SOURCE_DIR}/../cmake/module_exports.map LINKER:--strip-all)

add_library(shoal_python MODULE
  native/bridge.cpp native/entity_functions.cpp native/interpreter.cpp native/turn_object.cpp)
target_link_libraries(shoal_python PRIVATE shoal_sdk shoal_options)
target_include_directories(shoal_python SYSTEM PRIVATE ${SHOAL_PYTHON_INCLUDE_DIR})
target_compile_definitions(shoal_python PRIVATE Py_LIMITED_API=0x030B0000)
add_dependencies(shoal_python shoal_python_stub)

set_target_properties(shoal_python shoal_python_stub PROPERTIES PREFIX "" LIBRARY_OUTPUT_DIRECTORY ${package})
set_target_properties(shoal_python PROPERTIES OUTPUT_NAME _bridge.abi3)
set_target_properties(shoal_python_stub PROPERTIES OUTPUT_NAME _stub)

install(TARGETS shoal_python shoal_python_stub LIBRARY DESTINATION shoal COMPONENT python EXCLUDE_FROM_ALL)
install(FILES ${sources} DESTINATION shoal COMPONENT python EXCLUDE_FROM_ALL)
install(FILES shoal_launcher.py DESTINATION . COMPONENT python EXCLUDE_FROM_ALL)
