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
    api/body_codec.cpp
    routes/cluster_json.cpp
    routes/cluster_routes.cpp
    routes/coordinator_json.cpp
    routes/coordinator_requests.cpp
    routes/dead_letters.cpp
    routes/history.cpp
    http/idempotency_key.cpp
    api/fields.cpp
    api/json_codec.cpp
    api/json_text.cpp
    http/member_wire.cpp
    routes/metrics.cpp
    routes/metrics_text.cpp
    routes/module_routes.cpp
    ${CMAKE_CURRENT_BINARY_DIR}/openapi.cpp
    routes/page_query.cpp
    routes/parked_json.cpp
    routes/passing_on.cpp
    api/percent.cpp
    http/problem.cpp
    routes/request_body.cpp
    http/request_guard.cpp
    http/route_call.cpp
    routes/routes.cpp
    routes/shard_routes.cpp
    routes/status_json.cpp
    api/type_messages.cpp
)
target_link_libraries(shoal_management_routes PRIVATE nlohmann_json::nlohmann_json PkgConfig::libsodium)

shoal_library(shoal_management
  SOURCES
    http/answer_queue.cpp
    http/http_client.cpp
    http/management_port.cpp
    http/member_calls.cpp
    server.cpp
  LINKS shoal_management_routes Threads::Threads)
target_include_directories(shoal_management SYSTEM PRIVATE ${MOODYCAMEL_INCLUDE_DIR})
target_link_libraries(shoal_management PRIVATE Boost::headers)
if(SHOAL_SANITIZER STREQUAL "thread")
  # ThreadSanitizer does not know fences: Asio does without them.
  target_compile_definitions(shoal_management PRIVATE BOOST_ASIO_DISABLE_FENCED_BLOCK)
endif()
