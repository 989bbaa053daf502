# Programs of `./dev bench`: built with every release, run by tests/bench/bench.py only.
find_package(mimalloc REQUIRED)
find_package(RocksDB REQUIRED)  # written to beside the journal
find_package(simdjson REQUIRED)  # the floor of the jobs

# With tests they are there already.
if(NOT TARGET shoal_sim)
  add_subdirectory(${PROJECT_SOURCE_DIR}/tests/sim ${CMAKE_BINARY_DIR}/tests/sim)
endif()

foreach(program fill_topic paced_producer raw_consumer raw_latency raw_recovery raw_stats raw_store
                raw_transactions raw_transform)
  add_executable(bench_${program} ${program}.cpp)
  target_link_options(bench_${program} PRIVATE "LINKER:--no-as-needed")
  target_link_libraries(bench_${program} PRIVATE mimalloc shoal_rdkafka shoal_options)
endforeach()
target_link_libraries(bench_raw_recovery PRIVATE shoal_journal_kafka)
target_link_libraries(bench_raw_stats PRIVATE simdjson::simdjson)
target_link_libraries(bench_raw_store PRIVATE shoal_state_store PkgConfig::ROCKSDB)

shoal_add_module(bystander_bench SOURCES bystander_module.cpp LINKS shoal::msgpack)
shoal_add_module(canary_bench SOURCES canary_module.cpp LINKS shoal::json)
shoal_add_module(throwing_canary_bench SOURCES canary_module.cpp LINKS shoal::json)
target_compile_definitions(throwing_canary_bench PRIVATE CANARY_THROWS)
shoal_add_module(job_bench SOURCES job_module.cpp LINKS shoal::json shoal::msgpack)
shoal_add_module(kafka_bench SOURCES kafka_module.cpp LINKS shoal::json shoal::msgpack)
shoal_add_module(large_bench SOURCES large_module.cpp LINKS shoal::json shoal::msgpack)
shoal_add_module(orders_bench SOURCES orders_module.cpp LINKS shoal::json shoal::msgpack)
target_include_directories(orders_bench PRIVATE ${PROJECT_SOURCE_DIR})
shoal_add_module(replica_bench SOURCES replica_module.cpp LINKS shoal::json shoal::msgpack)
shoal_add_module(sharding_bench SOURCES sharding_module.cpp LINKS shoal::json shoal::msgpack)
shoal_add_module(table_bench SOURCES ${PROJECT_SOURCE_DIR}/tests/process/durable/table_module.cpp
                 LINKS shoal::json)
# The same source as in the test, so that the rows and the test are of one overload.
shoal_add_module(overload_bench SOURCES ${PROJECT_SOURCE_DIR}/tests/kafka/overload_module.cpp
                 LINKS shoal::json)
shoal_add_module(planted_bench SOURCES ${PROJECT_SOURCE_DIR}/tests/kafka/planted_module.cpp LINKS shoal::json)

# The host as it is, but with the C library's allocator.
add_executable(bench_shoal_glibc ${PROJECT_SOURCE_DIR}/host/main.cpp)
target_link_libraries(bench_shoal_glibc PRIVATE shoal_command shoal_options)

add_executable(bench_local activate_row.cpp ask_row.cpp local.cpp local_lanes.cpp tell_row.cpp)
target_link_options(bench_local PRIVATE "LINKER:--no-as-needed")
target_link_libraries(bench_local PRIVATE mimalloc shoal_lanes shoal_options)
add_executable(bench_journal append_row.cpp ask_row.cpp journal.cpp local_lanes.cpp log_writer.cpp
               persist_row.cpp raw_file.cpp recovery_row.cpp rocksdb_writer.cpp shard_cycle_row.cpp)
target_link_options(bench_journal PRIVATE "LINKER:--no-as-needed")
target_link_libraries(bench_journal PRIVATE mimalloc shoal_lanes RocksDB::rocksdb-shared shoal_options)
add_executable(bench_swap local_lanes.cpp swap.cpp)
target_link_options(bench_swap PRIVATE "LINKER:--no-as-needed")
target_link_libraries(bench_swap PRIVATE mimalloc shoal_lanes shoal_state_store shoal_options)
shoal_add_module(swap_bench SOURCES swap_module.cpp LINKS shoal::json)
shoal_add_module(local_bench SOURCES local_module.c)
target_include_directories(local_bench PRIVATE ${PROJECT_SOURCE_DIR})
shoal_add_module(worker_bench SOURCES worker_module.cpp LINKS shoal::json)
foreach(job plain count hopping stages rekey)
  shoal_add_module(window_${job}_bench SOURCES window_module.cpp LINKS shoal::json shoal::msgpack)
  target_compile_definitions(window_${job}_bench PRIVATE JOB_${job})
endforeach()

shoal_add_module(evenly_bench SOURCES ${PROJECT_SOURCE_DIR}/sdk/template/evenly.cpp)
add_executable(bench_plan plan_rows.cpp)
target_link_options(bench_plan PRIVATE "LINKER:--no-as-needed")
target_link_libraries(bench_plan PRIVATE mimalloc shoal_sharding shoal_strategies shoal_options)

add_executable(bench_overview overview.cpp)
target_link_options(bench_overview PRIVATE "LINKER:--no-as-needed")
target_link_libraries(bench_overview PRIVATE mimalloc shoal_routes shoal_options)

add_executable(bench_transport transport_rows.cpp)
target_link_options(bench_transport PRIVATE "LINKER:--no-as-needed")
target_link_libraries(bench_transport PRIVATE mimalloc shoal_transport PkgConfig::CPPZMQ shoal_options)

find_package(Boost 1.74 REQUIRED)
find_package(OpenSSL 3 REQUIRED)
foreach(program https_load raw_https)
  add_executable(bench_${program} ${program}.cpp)
  target_link_options(bench_${program} PRIVATE "LINKER:--no-as-needed")
  target_link_libraries(bench_${program}
    PRIVATE mimalloc Boost::headers OpenSSL::SSL Threads::Threads shoal_options)
endforeach()
