shoal_library(shoal_transactions
  SOURCES
    output_audit.cpp
    transaction_client.cpp
    transaction_protocol.cpp
    transaction_thread.cpp
  LINKS shoal_kafka shoal_engine)
