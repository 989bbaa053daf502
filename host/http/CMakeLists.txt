find_package(Boost 1.74 REQUIRED)
find_package(OpenSSL 3 REQUIRED)
find_package(nlohmann_json 3.11 REQUIRED)
pkg_check_modules(libsodium REQUIRED IMPORTED_TARGET libsodium)

# The code that needs no socket and no thread.
shoal_library(shoal_router
  SOURCES
    audit.cpp
    call_openapi.cpp
    dashboard_files.cpp
    forwarding.cpp
    idempotency_key.cpp
    local_token.cpp
    member_wire.cpp
    openapi.cpp
    problem.cpp
    request_guard.cpp
    request_parser.cpp
    request_reader.cpp
    rights.cpp
    route_call.cpp
    router.cpp
    token_file.cpp
  LINKS shoal_api shoal_dashboard shoal_transport_keys)
target_link_libraries(shoal_router PRIVATE Boost::headers nlohmann_json::nlohmann_json PkgConfig::libsodium)

shoal_library(shoal_http
  SOURCES
    answer_queue.cpp
    buffer_budget.cpp
    call_counter.cpp
    client_socket.cpp
    connection.cpp
    event_loop.cpp
    http_client.cpp
    listener.cpp
    local_users.cpp
    member_calls.cpp
    server.cpp
    server_certificate.cpp
  LINKS shoal_router Threads::Threads)
target_include_directories(shoal_http SYSTEM PRIVATE ${MOODYCAMEL_INCLUDE_DIR})
target_link_libraries(shoal_http PRIVATE Boost::headers OpenSSL::SSL)
if(SHOAL_SANITIZER STREQUAL "thread")
  # ThreadSanitizer does not know fences: Asio does without them.
  target_compile_definitions(shoal_http PRIVATE BOOST_ASIO_DISABLE_FENCED_BLOCK)
endif()
