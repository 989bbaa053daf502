# The files in deploy/. tests/kubernetes runs them.
shoal_process_tests(deploy SUBJECTS names LONG public_tools TIMEOUT 600)
