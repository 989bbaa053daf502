shoal_test(unit_host_tracing LABEL unit
  SOURCES
    ../../config/collector_url_test.cpp
    ../../engine/counters/message_meter_test.cpp
    ../../api/trace_context_test.cpp
    otlp_test.cpp
  THREADED ../../engine/counters/span_queue_test.cpp
  LINKS shoal_tracing)
