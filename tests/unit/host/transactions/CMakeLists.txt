shoal_test(unit_host_transactions LABEL unit
  SOURCES output_reader_test.cpp transaction_protocol_test.cpp
  THREADED transaction_thread_test.cpp
  LINKS shoal_transactions)
