# Typed messages between two modules.
foreach(variant BUYER_BY_NAME BUYER BUYER_REFACTORED BUYER_CARELESS SHOP SHOP_STALE)
  string(TOLOWER typed_${variant} module)
  shoal_add_module(${module} SOURCES typed_module.cpp LINKS shoal::json)
  target_compile_definitions(${module} PRIVATE ${variant})
  list(APPEND environment SHOAL_${variant}_MODULE=$<TARGET_FILE:${module}>)
endforeach()
shoal_process_tests(typed SUBJECTS plans pending TIMEOUT 300
  ENVIRONMENT SHOAL_BINARY=$<TARGET_FILE:shoal> SHOAL_PYTHON_BRIDGE=$<TARGET_FILE:shoal_python>
              ${environment})
