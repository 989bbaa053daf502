shoal_library(shoal_transactions
  SOURCES
    transaction_client.cpp
    transaction_protocol.cpp
    transaction_thread.cpp
  LINKS shoal_kafka shoal_engine)
