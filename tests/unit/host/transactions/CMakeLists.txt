shoal_test(unit_host_transactions LABEL unit
  SOURCES transaction_protocol_test.cpp
  THREADED transaction_thread_test.cpp
  LINKS shoal_transactions)
