# The hardening flags of optimized builds, for the host and for modules. -DSHOAL_HARDENING=OFF omits them.
option(SHOAL_HARDENING "Build optimized code with stack protector, _FORTIFY_SOURCE and BIND_NOW" ON)

# Sets the variables that `compile` and `link` name to lists of options.
function(_shoal_hardening_options compile link)
  set(is_on "$<AND:$<BOOL:${SHOAL_HARDENING}>,$<CONFIG:Release,RelWithDebInfo,MinSizeRel>>")
  # Level 3 needs GCC 12. Ubuntu's compilers predefine the macro, so it must be undefined first.
  set(level 3)
  if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 12)
    set(level 2)
  endif()
  set(${compile} "$<${is_on}:-fstack-protector-strong>"
                 "$<${is_on}:SHELL:-U_FORTIFY_SOURCE -D_FORTIFY_SOURCE=${level}>" PARENT_SCOPE)
  set(${link} "$<${is_on}:SHELL:-Wl,-z,relro -Wl,-z,now>" PARENT_SCOPE)
endfunction()
