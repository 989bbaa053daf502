shoal_test(unit_host_tracing LABEL unit
  SOURCES
    ../config/collector_url_test.cpp
    ../lanes/telemetry/message_meter_test.cpp
    ../management/trace_context_test.cpp
    otlp_test.cpp
  THREADED ../lanes/telemetry/span_queue_test.cpp
  LINKS shoal_tracing)
