pkg_check_modules(libsodium REQUIRED IMPORTED_TARGET libsodium)

shoal_library(shoal_api
  SOURCES
    akka.cpp
    application.cpp
    blockages.cpp
    body_codec.cpp
    captured_turns.cpp
    cluster.cpp
    cluster_status.cpp
    conditions.cpp
    dead_letters.cpp
    edits.cpp
    endpoint.cpp
    entities.cpp
    event_time.cpp
    fields.cpp
    health.cpp
    health_issue.cpp
    ingress_status.cpp
    issue_codes.cpp
    issue_text.cpp
    journal.cpp
    json_codec.cpp
    json_patch.cpp
    json_text.cpp
    kafka_status.cpp
    lane_status.cpp
    letter_causes.cpp
    listing.cpp
    listing_page.cpp
    modules.cpp
    overview.cpp
    parameters.cpp
    pending_letters.cpp
    percent.cpp
    problem_document.cpp
    rehearsal.cpp
    replicas.cpp
    shards.cpp
    sources.cpp
    status.cpp
    strategies.cpp
    trace_context.cpp
    turns.cpp
    types.cpp
    why.cpp
  LINKS shoal_codec)
target_link_libraries(shoal_api PRIVATE nlohmann_json::nlohmann_json PkgConfig::libsodium shoal::msgpack)
set_target_properties(shoal_api PROPERTIES UNITY_BUILD_BATCH_SIZE 48)
