find_package(nlohmann_json 3.11 REQUIRED)

shoal_test(test_unit_host_management LABEL unit
  SOURCES
    access_test.cpp
    ../features/diagnostics/overview/activity_meter_test.cpp
    ../features/applications/routes/application_routes_test.cpp
    ../api/body_codec_test.cpp
    ../features/calls/routes/call_routes_test.cpp
    call_counter_test.cpp
    call_openapi_test.cpp
    ../api/captured_turns_test.cpp
    ../features/cluster_admin/routes/cluster_routes_test.cpp
    ../features/cluster_admin/routes/coordinator_routes_test.cpp
    ../features/dead_letters/routes/dead_letter_routes_test.cpp
    ../features/repair/routes/edit_routes_test.cpp
    ../features/inspection/routes/history_test.cpp
    idempotency_key_test.cpp
    ../api/json_codec_test.cpp
    ../api/json_patch_test.cpp
    ../api/json_text_test.cpp
    ../api/listing_page_test.cpp
    ../features/diagnostics/routes/metrics_test.cpp
    ../features/diagnostics/routes/metrics_text_test.cpp
    ../features/applications/routes/module_routes_test.cpp
    openapi_test.cpp
    ../features/diagnostics/routes/overview_routes_test.cpp
    ../api/percent_test.cpp
    problem_test.cpp
    request_guard_test.cpp
    routes_test.cpp
    ../features/cluster_admin/routes/shard_routes_test.cpp
    ../api/status_json_test.cpp
    ../features/diagnostics/overview/timeline_test.cpp
    token_file_test.cpp
    ../features/diagnostics/routes/why_route_test.cpp
  THREADED
    answer_queue_test.cpp
    event_stream_test.cpp
    http_client_test.cpp
    member_calls_test.cpp
    server_access_test.cpp
    server_limits_test.cpp
    server_stop_test.cpp
    server_test.cpp
  LINKS shoal_http shoal_routes nlohmann_json::nlohmann_json
)
target_include_directories(test_unit_host_management SYSTEM PRIVATE ${MOODYCAMEL_INCLUDE_DIR})

add_executable(management_scripted_server scripted_server.cpp)
target_link_libraries(management_scripted_server PRIVATE shoal_http shoal_routes shoal_options)
shoal_precompiled(management_scripted_server libraries)
add_test(NAME test_unit_host_management.openapi_responses
         COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_openapi.py)
set_tests_properties(test_unit_host_management.openapi_responses PROPERTIES
  LABELS unit TIMEOUT 120 SKIP_RETURN_CODE 77
  ENVIRONMENT "SHOAL_SCRIPTED_SERVER=$<TARGET_FILE:management_scripted_server>")
