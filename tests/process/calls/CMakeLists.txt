# Applications that call entities over HTTP.
shoal_process_tests(calls SUBJECTS gateway retry_loops statuses LONG balancer TIMEOUT 600
  ENVIRONMENT SHOAL_BINARY=$<TARGET_FILE:shoal>
              SHOAL_DURABLE_MODULE=$<TARGET_FILE:test_module_durable>
              SHOAL_SCRIPT_MODULE=$<TARGET_FILE:test_module_script>
              SHOAL_TEST_MODULES=$<TARGET_FILE_DIR:test_module_tally>)
