shoal_library(shoal_transactions
  SOURCES
    confirmations.cpp
    kafka_output_reader.cpp
    output_offsets.cpp
    output_reader.cpp
    stream.cpp
    transaction_client.cpp
    transaction_protocol.cpp
    transaction_thread.cpp
  LINKS shoal_kafka shoal_engine)
