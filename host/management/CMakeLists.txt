find_package(Boost 1.74 REQUIRED)
find_package(OpenSSL 3 REQUIRED)
find_package(nlohmann_json 3.11 REQUIRED)
pkg_check_modules(libsodium REQUIRED IMPORTED_TARGET libsodium)

# The code that needs no socket and no thread.
shoal_library(shoal_management_routes
  SOURCES
    api/akka.cpp
    api/application.cpp
    api/blockages.cpp
    api/body_codec.cpp
    api/captured_turns.cpp
    api/cluster.cpp
    api/cluster_status.cpp
    api/dead_letters.cpp
    api/edits.cpp
    api/letter_causes.cpp
    api/pending_letters.cpp
    api/endpoint.cpp
    api/entities.cpp
    api/event_time.cpp
    api/fields.cpp
    api/health.cpp
    api/health_issue.cpp
    api/ingress_status.cpp
    api/issue_codes.cpp
    api/issue_text.cpp
    api/journal.cpp
    api/json_codec.cpp
    api/json_patch.cpp
    api/json_text.cpp
    api/kafka_status.cpp
    api/lane_status.cpp
    api/listing.cpp
    api/modules.cpp
    api/overview.cpp
    api/parameters.cpp
    api/percent.cpp
    api/problem_document.cpp
    api/rehearsal.cpp
    api/replicas.cpp
    api/shards.cpp
    api/sources.cpp
    api/status.cpp
    api/strategies.cpp
    api/trace_context.cpp
    api/turns.cpp
    api/types.cpp
    api/why.cpp
    http/audit.cpp
    http/call_openapi.cpp
    http/dashboard_files.cpp
    http/forwarding.cpp
    http/idempotency_key.cpp
    http/member_wire.cpp
    http/openapi.cpp
    http/problem.cpp
    http/request_guard.cpp
    http/request_parser.cpp
    http/request_reader.cpp
    http/rights.cpp
    http/route_call.cpp
    http/router.cpp
    http/token_file.cpp
    overview/activity_meter.cpp
    overview/cluster_activity.cpp
    overview/gathering.cpp
    overview/report_wire.cpp
    overview/timeline.cpp
    routes/akka.cpp
    routes/application.cpp
    routes/blockages.cpp
    routes/cluster.cpp
    routes/dead_letters.cpp
    routes/edits.cpp
    routes/entities.cpp
    routes/health.cpp
    routes/listing.cpp
    routes/metrics.cpp
    routes/metrics_text.cpp
    routes/modules.cpp
    routes/overview.cpp
    routes/calls.cpp
    routes/shards.cpp
    routes/journal.cpp
    routes/sources.cpp
    routes/strategies.cpp
    routes/turns.cpp
    routes/types.cpp
    routes/why.cpp
  LINKS shoal_codec shoal_dashboard shoal_transport_keys
)
target_link_libraries(shoal_management_routes
  PRIVATE Boost::headers nlohmann_json::nlohmann_json PkgConfig::libsodium shoal::msgpack)
set_target_properties(shoal_management_routes PROPERTIES UNITY_BUILD_BATCH_SIZE 40)

shoal_library(shoal_management
  SOURCES
    connection.cpp
    event_loop.cpp
    http/answer_queue.cpp
    http/buffer_budget.cpp
    http/call_counter.cpp
    http/client_socket.cpp
    http/http_client.cpp
    http/listener.cpp
    http/member_calls.cpp
    http/peer.cpp
    http/server_certificate.cpp
    server.cpp
  LINKS shoal_management_routes Threads::Threads)
target_include_directories(shoal_management SYSTEM PRIVATE ${MOODYCAMEL_INCLUDE_DIR})
target_link_libraries(shoal_management PRIVATE Boost::headers OpenSSL::SSL)
if(SHOAL_SANITIZER STREQUAL "thread")
  # ThreadSanitizer does not know fences: Asio does without them.
  target_compile_definitions(shoal_management PRIVATE BOOST_ASIO_DISABLE_FENCED_BLOCK)
endif()
