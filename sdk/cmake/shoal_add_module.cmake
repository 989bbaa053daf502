# shoal_add_module(NAME SOURCES file… LINKS target…
#                  [BUNDLE [DATA file…] [SHARED_LIBRARIES name…] [DLOPEN_LIBRARIES library…]])
#
# Builds NAME.so, a module a host can load, replace and unmap. It also defines the target NAME_linked, with
# the same object files, for a test program that uses shoal::testkit.
#
#   NAME.so goes to CMAKE_LIBRARY_OUTPUT_DIRECTORY, or to CMAKE_BINARY_DIR if that is not set.
#   LINKS: shoal::sdk is always linked; name shoal::json, shoal::msgpack and libraries of your own.
#   target_compile_definitions(NAME …), target_link_libraries, target_sources and the like work as usual.
#   BUNDLE also builds NAME.shoal beside it: a tar archive with the module and all shared libraries that it
#     needs, except for the C and C++ runtime. Each generation of the module gets its own copy of them.
#   DATA: files or directories for the bundle. Host::data_path finds each by the last part of its path.
#   SHARED_LIBRARIES: bundled libraries, such as xgboost or libxgboost.so.0, that generations may share.
#   DLOPEN_LIBRARIES: targets or files that the bundle opens with dlopen, which finds each by its file name.
#
# To keep rebuilds short, the codecs in LINKS are compiled once per project, and the SDK's headers are
# precompiled. -DCMAKE_DISABLE_PRECOMPILE_HEADERS=ON turns the latter off, which suits builds with ccache.
#
# All of these flags are needed, or a module could not be unmapped, or its symbols could clash with another's:
#   hidden visibility and the version script   only shoal_module_entry is exported
#   -fno-gnu-unique (g++; clang has no such symbols)   no STB_GNU_UNIQUE symbol, which prevents unloading
#   -z defs   an undefined symbol fails the build, instead of failing when a host loads the module
#   no RUNPATH unless the author sets INSTALL_RPATH: a module is copied by the host before it is loaded
#
# Optimized builds also get the flags of hardening.cmake. A project that sets neither a build type nor an
# optimization level gets -O2.
include(${CMAKE_CURRENT_LIST_DIR}/hardening.cmake)

function(shoal_add_module name)
  cmake_parse_arguments(PARSE_ARGV 1 ARG "BUNDLE" "" "SOURCES;LINKS;DATA;SHARED_LIBRARIES;DLOPEN_LIBRARIES")
  if(NOT ARG_SOURCES OR ARG_UNPARSED_ARGUMENTS)
    message(FATAL_ERROR "shoal_add_module(NAME SOURCES file… LINKS target…): "
                        "SOURCES is missing, or there are unknown arguments: ${ARG_UNPARSED_ARGUMENTS}")
  elseif(NOT ARG_BUNDLE AND (ARG_DATA OR ARG_SHARED_LIBRARIES OR ARG_DLOPEN_LIBRARIES))
    message(FATAL_ERROR "shoal_add_module(${name}): DATA, SHARED_LIBRARIES and DLOPEN_LIBRARIES need BUNDLE")
  endif()

  set(codecs "")
  foreach(codec json msgpack)
    if("shoal::${codec}" IN_LIST ARG_LINKS)
      _shoal_add_codec(${codec})
      list(APPEND codecs ${codec})
      list(APPEND ARG_LINKS shoal_${codec}_codec)
    endif()
  endforeach()

  add_library(${name}_linked OBJECT ${ARG_SOURCES})
  target_link_libraries(${name}_linked PUBLIC shoal::sdk ${ARG_LINKS})
  _shoal_compile_for_module(${name}_linked)
  # In Shoal's own tree the headers change, so they are precompiled only for other projects' modules.
  get_target_property(is_installed shoal::sdk IMPORTED)
  if(is_installed)
    target_precompile_headers(${name}_linked PRIVATE "$<$<COMPILE_LANGUAGE:CXX>:<shoal/shoal.hpp$<ANGLE-R>>")
  endif()

  if(NOT CMAKE_LIBRARY_OUTPUT_DIRECTORY)
    set(CMAKE_LIBRARY_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
  endif()
  set(exports_map ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/module_exports.map)
  add_library(${name} MODULE $<TARGET_OBJECTS:${name}_linked>)
  target_link_libraries(${name} PRIVATE shoal::sdk ${ARG_LINKS})
  set_target_properties(${name} PROPERTIES
    PREFIX ""
    SUFFIX ".so"
    LINKER_LANGUAGE CXX
    LIBRARY_OUTPUT_DIRECTORY ${CMAKE_LIBRARY_OUTPUT_DIRECTORY}
    BUILD_WITH_INSTALL_RPATH ON
    LINK_DEPENDS ${exports_map})
  _shoal_hardening_options(compile_options link_options)
  target_link_options(${name} PRIVATE -Wl,--version-script=${exports_map} ${link_options})

  # GNU ld does not escape a space in its dependency file, so every build would relink.
  if("${CMAKE_SOURCE_DIR}${CMAKE_BINARY_DIR}" MATCHES " ")
    set(CMAKE_LINK_DEPENDS_USE_LINKER OFF PARENT_SCOPE)
  endif()

  set(file $<TARGET_FILE:${name}>)
  if(ARG_BUNDLE)
    set(file $<TARGET_FILE_DIR:${name}>/$<TARGET_FILE_BASE_NAME:${name}>.shoal)
    _shoal_add_bundle(${name} ${file} "${ARG_DATA}" "${ARG_SHARED_LIBRARIES}" "${ARG_DLOPEN_LIBRARIES}")
  endif()
  if(SHOAL_DEV_MODULE)
    _shoal_list_for_edit_loop(${name} ${file} "${ARG_DATA}")
  endif()

  # The rest depends on what the project does to the target later. EVAL expands the arguments now.
  string(TOUPPER "${CMAKE_BUILD_TYPE}" build_type)
  set(flags "${CMAKE_CXX_COMPILER_ID} ${CMAKE_CXX_FLAGS} ${CMAKE_CXX_FLAGS_${build_type}}")
  cmake_language(EVAL CODE "cmake_language(DEFER DIRECTORY [==[${CMAKE_SOURCE_DIR}]==]
                            CALL _shoal_finish_module ${name} [==[${codecs}]==] [==[${flags}]==])")
endfunction()

# Packs the bundle after each link. Only then are its libraries known, so NAME_inputs watches them.
function(_shoal_add_bundle name bundle data shared_libraries dlopen_libraries)
  set(folder ${CMAKE_CURRENT_BINARY_DIR}/CMakeFiles/${name}.bundle)
  # The testkit finds the data files through links.
  file(REMOVE_RECURSE ${folder}/data)
  file(MAKE_DIRECTORY ${folder}/data)
  set(originals "")
  foreach(item IN LISTS data)
    get_filename_component(item ${item} ABSOLUTE)
    cmake_path(GET item FILENAME last_part)
    if(IS_SYMLINK ${folder}/data/${last_part})
      message(FATAL_ERROR "shoal_add_module(${name}): DATA has two files named ${last_part}: rename one")
    endif()
    file(CREATE_LINK ${item} ${folder}/data/${last_part} SYMBOLIC)
    list(APPEND originals ${item})
  endforeach()
  if(originals)
    target_compile_definitions(${name}_linked INTERFACE SHOAL_DATA_DIRECTORY="${folder}/data")
  endif()
  set(opened "")
  foreach(item IN LISTS dlopen_libraries)
    get_filename_component(file ${item} ABSOLUTE)
    if(TARGET ${item})
      set(file $<TARGET_FILE:${item}>)
    endif()
    list(APPEND opened ${file})
  endforeach()

  file(GENERATE OUTPUT ${folder}/$<CONFIG>/settings.cmake CONTENT "set(BUNDLE [==[${bundle}]==])
set(MODULE [==[$<TARGET_FILE:${name}>]==])
set(DATA [==[${originals}]==])
set(SHARED_LIBRARIES [==[${shared_libraries}]==])
set(OPENED [==[${opened}]==])
")
  set(script -DFOLDER=${folder}/$<CONFIG> -P ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/pack_bundle.cmake)
  add_custom_target(${name}_inputs COMMAND ${CMAKE_COMMAND} -DSTEP=watch -DSTAMP=${folder}/changed ${script}
                    DEPENDS ${originals} ${opened} BYPRODUCTS ${folder}/changed
                    COMMENT "Checking the inputs of ${name}.shoal" VERBATIM)
  add_dependencies(${name} ${name}_inputs)
  set_property(TARGET ${name} APPEND PROPERTY LINK_DEPENDS ${folder}/changed)
  # The build's RUNPATH lets ldd find the libraries. A host ignores it in a bundle.
  set_property(TARGET ${name} PROPERTY BUILD_WITH_INSTALL_RPATH OFF)
  add_custom_command(TARGET ${name} POST_BUILD COMMAND ${CMAKE_COMMAND} -DSTEP=pack ${script} VERBATIM)
endfunction()

# `shoal dev module` builds the target shoal_dev_modules, and loads the files in shoal_dev_modules.txt. It
# watches those in shoal_dev_data.txt as it does sources.
function(_shoal_list_for_edit_loop name file data)
  if(NOT TARGET shoal_dev_modules)
    add_custom_target(shoal_dev_modules)
    file(GENERATE OUTPUT ${CMAKE_BINARY_DIR}/shoal_dev_modules.txt
         CONTENT "$<GENEX_EVAL:$<TARGET_PROPERTY:shoal_dev_modules,SHOAL_FILES>>")
    file(WRITE ${CMAKE_BINARY_DIR}/shoal_dev_data.txt "")
  endif()
  foreach(item IN LISTS data)
    get_filename_component(item ${item} REALPATH)
    file(APPEND ${CMAKE_BINARY_DIR}/shoal_dev_data.txt "${item}\n")
  endforeach()
  add_dependencies(shoal_dev_modules ${name})
  set_property(TARGET shoal_dev_modules APPEND_STRING PROPERTY SHOAL_FILES "${file}\n")
endfunction()

function(_shoal_compile_for_module target)
  _shoal_hardening_options(compile_options link_options)
  target_compile_options(${target} PRIVATE $<$<COMPILE_LANG_AND_ID:CXX,GNU>:-fno-gnu-unique>
                                           ${compile_options})
  if(SHOAL_DEV_MODULE)
    # The assembler then works on the debug information while the compiler runs.
    target_compile_options(${target} PRIVATE $<$<COMPILE_LANG_AND_ID:CXX,GNU>:-pipe>)
  endif()
  if(NOT CMAKE_CXX_FLAGS MATCHES "(^| )-O")
    target_compile_options(${target} BEFORE PRIVATE $<$<STREQUAL:$<CONFIG>,>:-O2>)
  endif()
  set_target_properties(${target} PROPERTIES
    POSITION_INDEPENDENT_CODE ON
    C_VISIBILITY_PRESET hidden
    CXX_VISIBILITY_PRESET hidden
    VISIBILITY_INLINES_HIDDEN ON)
endfunction()

# The static library shoal_CODEC_codec, with the flags of the first directory that needs it.
function(_shoal_add_codec codec)
  set(target shoal_${codec}_codec)
  if(NOT TARGET ${target})
    add_library(${target} STATIC EXCLUDE_FROM_ALL ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/${codec}_codec.cpp)
    target_link_libraries(${target} PRIVATE shoal::${codec})
    _shoal_compile_for_module(${target})
  endif()
endfunction()

# NAME only links; NAME_linked compiles. This moves what was set on the former to the latter.
function(_shoal_forward_settings name)
  foreach(property COMPILE_DEFINITIONS COMPILE_FEATURES COMPILE_OPTIONS INCLUDE_DIRECTORIES LINK_DIRECTORIES
                   LINK_LIBRARIES PRECOMPILE_HEADERS)
    foreach(scoped ${property} INTERFACE_${property})
      get_property(values TARGET ${name} PROPERTY ${scoped})
      set_property(TARGET ${name}_linked APPEND PROPERTY ${scoped} ${values})
    endforeach()
  endforeach()
  # A test program links the objects, so it needs their libraries.
  foreach(property LINK_DIRECTORIES LINK_LIBRARIES)
    get_property(values TARGET ${name} PROPERTY ${property})
    set_property(TARGET ${name}_linked APPEND PROPERTY INTERFACE_${property} ${values})
  endforeach()

  foreach(property C_STANDARD C_EXTENSIONS CXX_STANDARD CXX_EXTENSIONS CXX_CLANG_TIDY COMPILE_FLAGS
                   COMPILE_WARNING_AS_ERROR DISABLE_PRECOMPILE_HEADERS INTERPROCEDURAL_OPTIMIZATION
                   UNITY_BUILD)
    get_property(value TARGET ${name} PROPERTY ${property})
    if(NOT "${value}" STREQUAL "")
      set_property(TARGET ${name}_linked PROPERTY ${property} "${value}")
    endif()
  endforeach()

  get_property(sources TARGET ${name} PROPERTY SOURCES)
  list(POP_FRONT sources objects)
  set_property(TARGET ${name} PROPERTY SOURCES ${objects})
  set_property(TARGET ${name}_linked APPEND PROPERTY SOURCES ${sources})
  get_property(dependencies TARGET ${name} PROPERTY MANUALLY_ADDED_DEPENDENCIES)
  if(dependencies)
    add_dependencies(${name}_linked ${dependencies})
  endif()
endfunction()

# Runs when the whole project has been read. `flags`: the compiler's id and the directory's flags.
function(_shoal_finish_module name codecs flags)
  _shoal_forward_settings(${name})
  get_property(options TARGET ${name}_linked PROPERTY COMPILE_OPTIONS)
  get_property(definitions TARGET ${name}_linked PROPERTY COMPILE_DEFINITIONS)

  # A module that chooses its own standard library, or a mode of it, compiles its own codecs.
  if(NOT "${options} ${definitions}" MATCHES "_GLIBCXX_|_LIBCPP_|-stdlib=")
    list(TRANSFORM codecs TOUPPER)
    list(TRANSFORM codecs PREPEND SHOAL_COMPILED_CODEC_)
    target_compile_definitions(${name}_linked PRIVATE ${codecs})
  endif()

  # clang leaves a sanitizer's symbols undefined in a shared library: the executable provides them.
  if(NOT "${flags} ${options}" MATCHES "^[A-Za-z]*Clang .*-fsanitize=")
    target_link_options(${name} PRIVATE -Wl,-z,defs)
  endif()
endfunction()
