find_package(Boost 1.74 REQUIRED)
find_package(nlohmann_json 3.11 REQUIRED)
pkg_check_modules(libsodium REQUIRED IMPORTED_TARGET libsodium)
# Newer packages have the header one folder deeper.
find_path(MOODYCAMEL_INCLUDE_DIR concurrentqueue.h
          PATH_SUFFIXES concurrentqueue/moodycamel concurrentqueue REQUIRED)

# The page that is served is the file that is read.
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS openapi.json)
file(READ openapi.json OPENAPI_PAGE)
# No compiler has to take a literal of more than 65,536 bytes.
string(LENGTH "${OPENAPI_PAGE}" openapi_bytes)
set(OPENAPI_PIECES "")
foreach(begin RANGE 0 ${openapi_bytes} 60000)
  string(SUBSTRING "${OPENAPI_PAGE}" ${begin} 60000 piece)
  string(APPEND OPENAPI_PIECES " + R\"openapi(${piece})openapi\"")
endforeach()
configure_file(openapi.cpp.in openapi.cpp @ONLY)
# A unit that included it would name its build folder, and ccache would not find it again for another.
set_source_files_properties(${CMAKE_CURRENT_BINARY_DIR}/openapi.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

# What needs no socket and no thread.
shoal_library(shoal_management_routes
  SOURCES
    body_codec.cpp
    cluster_json.cpp
    cluster_routes.cpp
    coordinator_json.cpp
    coordinator_requests.cpp
    dead_letters.cpp
    history.cpp
    idempotency_key.cpp
    json_text.cpp
    member_wire.cpp
    metrics.cpp
    metrics_text.cpp
    module_routes.cpp
    ${CMAKE_CURRENT_BINARY_DIR}/openapi.cpp
    page_query.cpp
    parked_json.cpp
    passing_on.cpp
    percent.cpp
    problem.cpp
    request_body.cpp
    request_guard.cpp
    route_call.cpp
    routes.cpp
    shard_routes.cpp
    status_json.cpp
    type_messages.cpp
)
target_link_libraries(shoal_management_routes PRIVATE nlohmann_json::nlohmann_json PkgConfig::libsodium)

shoal_library(shoal_management
  SOURCES
    answer_queue.cpp
    http_client.cpp
    management_port.cpp
    member_calls.cpp
    server.cpp
  LINKS shoal_management_routes Threads::Threads)
target_include_directories(shoal_management SYSTEM PRIVATE ${MOODYCAMEL_INCLUDE_DIR})
target_link_libraries(shoal_management PRIVATE Boost::headers)
if(SHOAL_SANITIZER STREQUAL "thread")
  # ThreadSanitizer does not know fences: Asio does without them.
  target_compile_definitions(shoal_management PRIVATE BOOST_ASIO_DISABLE_FENCED_BLOCK)
endif()
