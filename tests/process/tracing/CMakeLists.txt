# Hosts that export spans, and the metrics of their messages.
shoal_test_module(hops SOURCE hops_module.cpp JSON)
shoal_test_module(later_hops SOURCE hops_module.cpp JSON DEFINITIONS LATER)

shoal_process_tests(tracing SUBJECTS spans collector interoperability TIMEOUT 400
  ENVIRONMENT SHOAL_BINARY=$<TARGET_FILE:shoal>
              SHOAL_EXAMPLE_MODULES=$<TARGET_FILE_DIR:http>
              SHOAL_HOPS_MODULE=$<TARGET_FILE:test_module_hops>
              SHOAL_LATER_HOPS_MODULE=$<TARGET_FILE:test_module_later_hops>)
shoal_full_tier(process_tracing_collector process_tracing_interoperability)
