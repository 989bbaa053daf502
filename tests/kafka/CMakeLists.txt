# Tests against a real Apache Kafka broker that they start themselves.
set(python /usr/bin/python3 -B)

shoal_add_module(echo SOURCES echo_module.c)
target_include_directories(echo PRIVATE ${PROJECT_SOURCE_DIR})
shoal_add_module(flows SOURCES flows_module.cpp LINKS shoal::json)
shoal_add_module(fares SOURCES fares_module.cpp LINKS shoal::json shoal::msgpack)
shoal_add_module(checkout SOURCES checkout_module.cpp LINKS shoal::json)
shoal_add_module(clicks SOURCES clicks_module.cpp LINKS shoal::json)
shoal_add_module(departures SOURCES departures_module.cpp LINKS shoal::json)
shoal_add_module(entries SOURCES entries_module.cpp LINKS shoal::json)
shoal_add_module(tagged SOURCES tagged_module.cpp)
shoal_add_module(mirror SOURCES mirror_module.cpp LINKS shoal::json)
shoal_add_module(overload SOURCES overload_module.cpp LINKS shoal::json)
shoal_add_module(rounds SOURCES rounds_module.cpp LINKS shoal::json)
shoal_add_module(routes SOURCES routes_module.cpp LINKS shoal::json shoal::msgpack)
shoal_add_module(meters SOURCES meters_module.cpp LINKS shoal::json shoal::msgpack)
shoal_add_module(planted SOURCES planted_module.cpp LINKS shoal::json)
shoal_add_module(repeats SOURCES repeats_module.cpp LINKS shoal::json shoal::msgpack)
shoal_add_module(tolls SOURCES tolls_module.cpp LINKS shoal::json shoal::msgpack)
shoal_add_module(tolls_untimed SOURCES tolls_module.cpp LINKS shoal::json shoal::msgpack)
target_compile_definitions(tolls_untimed PRIVATE WITHOUT_WINDOWS)
shoal_add_module(batches SOURCES batches_module.cpp)
shoal_add_module(blocked SOURCES blocked_module.cpp LINKS shoal::json)
shoal_add_module(blocked_alone SOURCES blocked_module.cpp LINKS shoal::json)
target_compile_definitions(blocked_alone PRIVATE WITHOUT_RECEIVER)
shoal_add_module(held SOURCES held_module.cpp LINKS shoal::json)
shoal_add_module(held_fixed SOURCES held_module.cpp LINKS shoal::json)
target_compile_definitions(held_fixed PRIVATE IS_FIXED)
shoal_add_module(siren SOURCES siren_module.cpp LINKS shoal::json)
shoal_add_module(siren_silent SOURCES siren_module.cpp LINKS shoal::json)
target_compile_definitions(siren_silent PRIVATE IS_SILENT)
shoal_add_module(logbook SOURCES logbook_module.cpp LINKS shoal::json)
target_compile_options(logbook PRIVATE $<$<CONFIG:Release>:-O2>)  # it decodes whole years
shoal_add_module(enrich SOURCES enrich_module.cpp LINKS shoal::json)
target_compile_options(enrich PRIVATE $<$<CONFIG:Release>:-O2>)
shoal_add_module(orders SOURCES orders_module.cpp LINKS shoal::json shoal::msgpack)
target_compile_options(orders PRIVATE $<$<CONFIG:Release>:-O2>)

foreach(edition new_field new_state picky crashing)
  shoal_add_module(aircraft_${edition} SOURCES later_aircraft_module.cpp LINKS shoal::json)
  target_compile_definitions(aircraft_${edition} PRIVATE EDITION=${edition})
endforeach()
foreach(edition faulty fixed)
  shoal_add_module(payments_${edition} SOURCES payments_module.cpp LINKS shoal::json)
  target_compile_definitions(payments_${edition} PRIVATE
                             IS_FIXED=$<IF:$<STREQUAL:${edition},fixed>,true,false>)
endforeach()
foreach(edition faulty fixed keyed)
  shoal_add_module(trips_${edition} SOURCES trips_module.cpp LINKS shoal::json)
  target_compile_definitions(trips_${edition} PRIVATE EDITION=${edition})
endforeach()
foreach(edition good faulty plain)
  shoal_add_module(alarms_${edition} SOURCES alarms_module.cpp LINKS shoal::json shoal::msgpack)
  target_compile_definitions(alarms_${edition} PRIVATE IS_${edition} VERSION="1.0.0-${edition}")
endforeach()
foreach(name scores scores_renamed)
  shoal_add_module(${name} SOURCES scores_module.cpp LINKS shoal::json shoal::msgpack)
endforeach()
target_compile_definitions(scores_renamed PRIVATE RENAMES_FIELD)
shoal_add_module(sensors SOURCES sensors_module.cpp LINKS shoal::msgpack)
target_compile_options(sensors PRIVATE -UMSGPACK_NO_BOOST)  # msgpack-cxx 4 needs Boost for time points
foreach(name json long registry)
  shoal_add_module(writes_${name} SOURCES write_only_module.cpp)
  target_compile_definitions(writes_${name} PRIVATE FORMAT_NAME="${name}")
endforeach()
add_subdirectory(releases)

add_executable(moving_host moving_host.cpp)
target_link_libraries(moving_host PRIVATE shoal_app shoal_options)
shoal_precompiled(moving_host lanes)

add_executable(sensor_client sensor_client.cpp)
target_include_directories(sensor_client SYSTEM PRIVATE ${SHOAL_MSGPACK_INCLUDE_DIR})
target_link_libraries(sensor_client PRIVATE shoal_options shoal_rdkafka)

# Fetches the broker's jars and prepares its classes once, before any of the others asks for them.
add_test(NAME kafka.jars COMMAND ${python} ${CMAKE_CURRENT_SOURCE_DIR}/broker.py)
set_tests_properties(kafka.jars PROPERTIES
  LABELS "kafka;download;quick" TIMEOUT 900 SKIP_RETURN_CODE 77 COST 1001)

set(environment SHOAL_BINARY=$<TARGET_FILE:shoal> SHOAL_AIRCRAFT_MODULE=$<TARGET_FILE:aircraft>
    SHOAL_ECHO_MODULE=$<TARGET_FILE:echo> SHOAL_OVERLOAD_MODULE=$<TARGET_FILE:overload>
    SHOAL_DURABLE_MODULE=$<TARGET_FILE:test_module_durable> SHOAL_LOGBOOK_MODULE=$<TARGET_FILE:logbook>
    SHOAL_SCRIPT_MODULE=$<TARGET_FILE:test_module_script> SHOAL_MOVING_HOST=$<TARGET_FILE:moving_host>
    SHOAL_OFFSET_STORE_MODULE=$<TARGET_FILE:test_module_offset_store>
    SHOAL_ENRICH_MODULE=$<TARGET_FILE:enrich> SHOAL_PLANTED_MODULE=$<TARGET_FILE:planted>
    SHOAL_BANK_MODULE=$<TARGET_FILE:test_module_bank> SHOAL_FLOWS_MODULE=$<TARGET_FILE:flows>
    SHOAL_CLICKS_MODULE=$<TARGET_FILE:clicks> SHOAL_CHECKOUT_MODULE=$<TARGET_FILE:checkout>
    SHOAL_TEST_MODULES=$<TARGET_FILE_DIR:test_module_placing>
    SHOAL_EXAMPLE_MODULES=$<TARGET_FILE_DIR:word-count>
    SHOAL_LATER_AIRCRAFT_MODULES=$<TARGET_FILE_DIR:aircraft_picky>
    SHOAL_LEAST_LOAD_MODULE=$<TARGET_FILE:least-load>)

# shoal_kafka_test(NAME [GATE] TIMEOUT seconds [COMMAND script argument…]): a script, by default test_NAME.py,
# that starts a broker. Without GATE, it is in the full tier. tests/runner/resources.json limits how many run
# at a time. Together they take the longest, so they start first.
function(shoal_kafka_test name)
  cmake_parse_arguments(ARG "GATE" "TIMEOUT" "COMMAND" ${ARGN})
  if(NOT ARG_COMMAND)
    set(ARG_COMMAND test_${name}.py)
  endif()
  math(EXPR timeout "${ARG_TIMEOUT} * ${SHOAL_TEST_TIME}")
  add_test(NAME kafka.${name} COMMAND ${python} ${CMAKE_CURRENT_SOURCE_DIR}/${ARG_COMMAND})
  set_tests_properties(kafka.${name} PROPERTIES
    LABELS kafka TIMEOUT ${timeout} SKIP_RETURN_CODE 77
    DEPENDS kafka.jars RESOURCE_GROUPS brokers:1 COST 1000
    ENVIRONMENT "${environment}")
  if(NOT ARG_GATE)
    shoal_full_tier(kafka.${name})
  endif()
endfunction()

# shoal_quick_case(NAME CASE TARGET…): the quick tier runs this case of test_NAME.py, and builds only these
# modules for it. The gate runs the case with the rest of its script.
function(shoal_quick_case name case)
  shoal_kafka_test(quick.${name} GATE TIMEOUT 600 COMMAND test_${name}.py -k ${case})
  list(TRANSFORM ARGN REPLACE ".+" "$<TARGET_FILE:\\0>")
  set_tests_properties(kafka.quick.${name} PROPERTIES
    LABELS "quick;excerpt" REQUIRED_FILES "$<TARGET_FILE:shoal>;${ARGN}")
endfunction()

shoal_quick_case(apply_refusals what_does_not_fit echo)
shoal_quick_case(calls repeated_call test_module_durable)
shoal_quick_case(cluster_sources after_a_kill test_module_durable)
shoal_quick_case(cluster_year in_kafka aircraft least-load test_module_bank test_module_durable
                 test_module_misbehaving test_module_placing)
shoal_quick_case(exactly_once kills_with_the_kafka_log test_module_durable)
shoal_quick_case(hot_loading outlives test_module_tally)
shoal_quick_case(joined_year no_flight_misses test_module_replicas)
shoal_quick_case(joins backlog_runs_in_timestamp_order clicks)
shoal_quick_case(pipelines each_word_once word-count)
shoal_quick_case(placement each_partitioner echo)
shoal_quick_case(services each_order_has_one_key checkout http)
shoal_quick_case(workers singleton test_module_ticker)

shoal_kafka_test(alarms TIMEOUT 1200)
set_property(TEST kafka.alarms PROPERTY ENVIRONMENT
             SHOAL_BINARY=$<TARGET_FILE:shoal> SHOAL_ALARM_MODULES=$<TARGET_FILE_DIR:alarms_good>)
shoal_kafka_test(alpakka_page GATE TIMEOUT 1000)
set_tests_properties(kafka.alpakka_page PROPERTIES RESOURCE_LOCK port_8558)
shoal_kafka_test(apply_refusals GATE TIMEOUT 600)
shoal_kafka_test(bad_night TIMEOUT 1800)
set_property(TEST kafka.bad_night PROPERTY ENVIRONMENT
             SHOAL_BINARY=$<TARGET_FILE:shoal> SHOAL_PAYMENTS_MODULES=$<TARGET_FILE_DIR:payments_fixed>)
shoal_kafka_test(behaviours GATE TIMEOUT 300)
shoal_kafka_test(calls GATE TIMEOUT 300)
shoal_kafka_test(company_topics TIMEOUT 2400)
set_property(TEST kafka.company_topics PROPERTY ENVIRONMENT SHOAL_BINARY=$<TARGET_FILE:shoal>
             SHOAL_DEPARTURES_MODULE=$<TARGET_FILE:departures>
             SHOAL_EXAMPLE_MODULES=$<TARGET_FILE_DIR:registry>)
shoal_kafka_test(delays TIMEOUT 1200)
set_property(TEST kafka.delays PROPERTY ENVIRONMENT
             SHOAL_BINARY=$<TARGET_FILE:shoal> SHOAL_DELAYS_MODULE=$<TARGET_FILE:delays>)
shoal_kafka_test(large_bundle TIMEOUT 900)
set_property(TEST kafka.large_bundle PROPERTY ENVIRONMENT
             SHOAL_BINARY=$<TARGET_FILE:shoal> SHOAL_TILL_MODULE=$<TARGET_FILE:till>)
shoal_kafka_test(cluster_sources GATE TIMEOUT 600)
shoal_kafka_test(cluster_year GATE TIMEOUT 900 COMMAND test_cluster_year.py -k in_kafka)
shoal_kafka_test(dead_letters GATE TIMEOUT 300)
shoal_kafka_test(entity_ids GATE TIMEOUT 600 COMMAND test_entity_ids.py Ids)
shoal_kafka_test(entity_ids_more TIMEOUT 900 COMMAND test_entity_ids.py MoreIds)
set_property(TEST kafka.entity_ids kafka.entity_ids_more PROPERTY ENVIRONMENT
             SHOAL_BINARY=$<TARGET_FILE:shoal> SHOAL_TRIPS_MODULES=$<TARGET_FILE_DIR:trips_fixed>
             SHOAL_TAGGED_MODULE=$<TARGET_FILE:tagged>)
shoal_kafka_test(letter_commands TIMEOUT 600 COMMAND test_letter_commands.py Commands NothingIsForgotten)
shoal_kafka_test(letter_faults TIMEOUT 900 COMMAND test_letter_commands.py Faults)
set_property(TEST kafka.letter_commands kafka.letter_faults PROPERTY ENVIRONMENT
             SHOAL_BINARY=$<TARGET_FILE:shoal> SHOAL_ENTRIES_MODULE=$<TARGET_FILE:entries>)
shoal_kafka_test(own_topics GATE TIMEOUT 600 COMMAND test_own_topics.py Letters)
shoal_kafka_test(own_replicas TIMEOUT 900 COMMAND test_own_topics.py Replicas)
set_property(TEST kafka.own_topics kafka.own_replicas PROPERTY ENVIRONMENT
             SHOAL_BINARY=$<TARGET_FILE:shoal> SHOAL_ENTRIES_MODULE=$<TARGET_FILE:entries>)
shoal_kafka_test(exactly_once GATE TIMEOUT 900)
shoal_kafka_test(flows GATE TIMEOUT 600)
shoal_kafka_test(resharding TIMEOUT 1500)
set_property(TEST kafka.resharding PROPERTY ENVIRONMENT
             SHOAL_BINARY=$<TARGET_FILE:shoal> SHOAL_ROUNDS_MODULE=$<TARGET_FILE:rounds>
             SHOAL_ROUTES_MODULE=$<TARGET_FILE:routes>)
shoal_kafka_test(forwarding TIMEOUT 1200)
shoal_kafka_test(order GATE TIMEOUT 600)
set_property(TEST kafka.forwarding kafka.order PROPERTY ENVIRONMENT
             SHOAL_BINARY=$<TARGET_FILE:shoal> SHOAL_ROUNDS_MODULE=$<TARGET_FILE:rounds>
             SHOAL_TAGGED_MODULE=$<TARGET_FILE:tagged>)
shoal_kafka_test(partition_watermarks TIMEOUT 1200)
shoal_kafka_test(idle_partitions GATE TIMEOUT 300
                 COMMAND test_partition_watermarks.py -k no_backlog_is_late -k quiet_topic)
set_property(TEST kafka.partition_watermarks kafka.idle_partitions PROPERTY ENVIRONMENT
             SHOAL_BINARY=$<TARGET_FILE:shoal> SHOAL_METERS_MODULE=$<TARGET_FILE:meters>)
shoal_kafka_test(formats GATE TIMEOUT 600 COMMAND test_formats.py Formats)
shoal_kafka_test(formats_more TIMEOUT 1200 COMMAND test_formats.py MoreFormats)
set_property(TEST kafka.formats kafka.formats_more PROPERTY ENVIRONMENT SHOAL_BINARY=$<TARGET_FILE:shoal>
             SHOAL_CLICKS_MODULE=$<TARGET_FILE:clicks> SHOAL_TAGGED_MODULE=$<TARGET_FILE:tagged>
             SHOAL_CONNECT_MODULE=$<TARGET_FILE:connect>)
shoal_kafka_test(hot_loading GATE TIMEOUT 300)
shoal_kafka_test(joined_year GATE TIMEOUT 900)
shoal_kafka_test(joins GATE TIMEOUT 600)
shoal_kafka_test(msgpack_clients GATE TIMEOUT 300)
set_property(TEST kafka.msgpack_clients PROPERTY ENVIRONMENT SHOAL_BINARY=$<TARGET_FILE:shoal>
             SHOAL_SENSORS_MODULE=$<TARGET_FILE:sensors> SHOAL_SENSOR_CLIENT=$<TARGET_FILE:sensor_client>)
shoal_kafka_test(pipelines GATE TIMEOUT 600)
shoal_kafka_test(placement GATE TIMEOUT 300)
shoal_kafka_test(record_batches GATE TIMEOUT 600 COMMAND test_record_batches.py Patched)
shoal_kafka_test(unpatched_library TIMEOUT 1200 COMMAND test_record_batches.py Unpatched)
set_property(TEST kafka.record_batches kafka.unpatched_library PROPERTY ENVIRONMENT
             SHOAL_BINARY=$<TARGET_FILE:shoal> SHOAL_MIRROR_MODULE=$<TARGET_FILE:mirror>
             SHOAL_DOWNLOAD_DIR=${SHOAL_DOWNLOAD_DIR} SHOAL_RDKAFKA_DIR=${SHOAL_RDKAFKA_DIR})
shoal_kafka_test(replaced_year GATE TIMEOUT 1800)
shoal_kafka_test(security GATE TIMEOUT 600)
shoal_kafka_test(services GATE TIMEOUT 600)
shoal_kafka_test(workers GATE TIMEOUT 600)
shoal_kafka_test(applied_year TIMEOUT 1800 COMMAND test_applied_year.py -k in_kafka)
shoal_kafka_test(applied_year_files TIMEOUT 1800 COMMAND test_applied_year.py -k in_files)
shoal_kafka_test(batches GATE TIMEOUT 300 COMMAND test_batches.py Batches)
shoal_kafka_test(batches_more TIMEOUT 600 COMMAND test_batches.py BatchesMore)
set_property(TEST kafka.batches kafka.batches_more PROPERTY ENVIRONMENT SHOAL_BINARY=$<TARGET_FILE:shoal>
             SHOAL_BATCHES_MODULE=$<TARGET_FILE:batches>)
shoal_kafka_test(blocking TIMEOUT 300)
shoal_kafka_test(broker TIMEOUT 300)
shoal_kafka_test(broker_faults TIMEOUT 600)
shoal_kafka_test(changing_outputs TIMEOUT 600)
shoal_kafka_test(shared_group TIMEOUT 300)
shoal_kafka_test(declared_sinks TIMEOUT 300)
set_property(TEST kafka.declared_sinks PROPERTY ENVIRONMENT SHOAL_BINARY=$<TARGET_FILE:shoal>
             SHOAL_SIREN_MODULE=$<TARGET_FILE:siren> SHOAL_SILENT_SIREN_MODULE=$<TARGET_FILE:siren_silent>)
shoal_kafka_test(cluster_year_files TIMEOUT 900 COMMAND test_cluster_year.py -k in_files)
shoal_kafka_test(changed_sources TIMEOUT 600)
shoal_kafka_test(consumer_groups TIMEOUT 900 COMMAND test_consumer_groups.py Rebalances Limits)
shoal_kafka_test(cooperative_groups TIMEOUT 900 COMMAND test_consumer_groups.py CooperativeRebalances)
shoal_kafka_test(mixed_groups TIMEOUT 600 COMMAND test_consumer_groups.py BrokerAssignment)
shoal_kafka_test(durable_kill TIMEOUT 600)
shoal_kafka_test(enriched_year TIMEOUT 1800)
shoal_kafka_test(entity_life TIMEOUT 300)
shoal_kafka_test(full_year TIMEOUT 2000)
shoal_kafka_test(group_offsets TIMEOUT 600)
shoal_kafka_test(held_watermarks TIMEOUT 1200)
set_property(TEST kafka.held_watermarks PROPERTY ENVIRONMENT
             SHOAL_BINARY=$<TARGET_FILE:shoal> SHOAL_HELD_MODULES=$<TARGET_FILE_DIR:held>)
shoal_kafka_test(journal TIMEOUT 1200)
shoal_kafka_test(journal_catalog TIMEOUT 600)
shoal_kafka_test(journal_leader TIMEOUT 600)
shoal_kafka_test(journal_memory GATE TIMEOUT 600)
shoal_kafka_test(journal_positions TIMEOUT 300)
shoal_kafka_test(journal_start TIMEOUT 600)
shoal_kafka_test(journal_year TIMEOUT 1800)
shoal_kafka_test(kill TIMEOUT 1800)
shoal_kafka_test(large_join TIMEOUT 900)
set_property(TEST kafka.large_join PROPERTY ENVIRONMENT
             SHOAL_BINARY=$<TARGET_FILE:shoal> SHOAL_ORDERS_MODULE=$<TARGET_FILE:orders>)
shoal_kafka_test(leader_change TIMEOUT 900)
shoal_kafka_test(lost_markers TIMEOUT 1200)
shoal_kafka_test(moving_year TIMEOUT 900)
shoal_kafka_test(pacing TIMEOUT 600)
shoal_kafka_test(new GATE TIMEOUT 600 COMMAND test_new.py Sampling)
shoal_kafka_test(new_json TIMEOUT 1800 COMMAND test_new.py Json)
shoal_kafka_test(new_registry TIMEOUT 1800 COMMAND test_new.py Registry)
set_property(TEST kafka.new kafka.new_json kafka.new_registry PROPERTY ENVIRONMENT
             SHOAL_BINARY=$<TARGET_FILE:shoal> SHOAL_REGISTRY_MODULE=$<TARGET_FILE:registry>
             SHOAL_CONNECT_MODULE=$<TARGET_FILE:connect>)
shoal_kafka_test(new_python TIMEOUT 1800 COMMAND test_new.py JsonInPython RegistryInPython)
set_property(TEST kafka.new_python PROPERTY ENVIRONMENT SHOAL_BINARY=$<TARGET_FILE:shoal>
             SHOAL_REGISTRY_MODULE=$<TARGET_FILE:registry> SHOAL_PYTHON_BRIDGE=$<TARGET_FILE:shoal_python>
             SHOAL_CONNECT_MODULE=$<TARGET_FILE:connect>)
shoal_kafka_test(nexmark TIMEOUT 2400)
set_property(TEST kafka.nexmark PROPERTY ENVIRONMENT
             SHOAL_BINARY=$<TARGET_FILE:shoal> SHOAL_NEXMARK_MODULE=$<TARGET_FILE:nexmark>)
shoal_kafka_test(odd_brokers TIMEOUT 600)
shoal_kafka_test(offset_storage TIMEOUT 300)
shoal_kafka_test(other_brokers TIMEOUT 900)
shoal_kafka_test(orderly_operations GATE TIMEOUT 900)
set_property(TEST kafka.orderly_operations PROPERTY ENVIRONMENT SHOAL_BINARY=$<TARGET_FILE:shoal>
             SHOAL_DURABLE_MODULE=$<TARGET_FILE:test_module_durable> SHOAL_DEPOT_MODULE=$<TARGET_FILE:depot_1>
             SHOAL_BANK_MODULE=$<TARGET_FILE:test_module_bank>
             SHOAL_REMINDED_MODULE=$<TARGET_FILE:test_module_reminded>
             SHOAL_DISTRIBUTED_DATA_MODULE=$<TARGET_FILE:distributed-data>)
shoal_kafka_test(output_faults TIMEOUT 300)
shoal_kafka_test(output_retention GATE TIMEOUT 300)
shoal_kafka_test(overload TIMEOUT 1200)
shoal_kafka_test(projection TIMEOUT 300)
shoal_kafka_test(type_jobs TIMEOUT 300)
shoal_kafka_test(sink_formats GATE TIMEOUT 600 COMMAND test_sink_formats.py Emits)
shoal_kafka_test(sink_format_changes TIMEOUT 900 COMMAND test_sink_formats.py Changes Keys Limits)
shoal_kafka_test(skip GATE TIMEOUT 600 COMMAND test_skip.py Skip)
shoal_kafka_test(skip_more TIMEOUT 1200 COMMAND test_skip.py SkipMore)
set_property(TEST kafka.skip kafka.skip_more PROPERTY ENVIRONMENT SHOAL_BINARY=$<TARGET_FILE:shoal>
             SHOAL_BLOCKED_MODULE=$<TARGET_FILE:blocked> SHOAL_ALONE_MODULE=$<TARGET_FILE:blocked_alone>)
shoal_kafka_test(released_year TIMEOUT 1800)
set_property(TEST kafka.released_year APPEND PROPERTY ENVIRONMENT
             SHOAL_RELEASES=$<TARGET_FILE_DIR:release_first>)
shoal_kafka_test(reprocessing TIMEOUT 1200)
set_property(TEST kafka.reprocessing PROPERTY ENVIRONMENT SHOAL_BINARY=$<TARGET_FILE:shoal>
             SHOAL_REPEATS_MODULE=$<TARGET_FILE:repeats>
             SHOAL_TOLLS_MODULE=$<TARGET_FILE:tolls> SHOAL_UNTIMED_TOLLS_MODULE=$<TARGET_FILE:tolls_untimed>)
shoal_kafka_test(rotation TIMEOUT 900 COMMAND test_rotation.py Files)
shoal_kafka_test(shard_watermarks TIMEOUT 900)
set_property(TEST kafka.shard_watermarks PROPERTY ENVIRONMENT SHOAL_BINARY=$<TARGET_FILE:shoal>
             SHOAL_FARES_MODULE=$<TARGET_FILE:fares>)
shoal_kafka_test(silent_broker TIMEOUT 900)
shoal_kafka_test(source_commands TIMEOUT 600)
shoal_kafka_test(source_topics TIMEOUT 300)
shoal_kafka_test(stored_data TIMEOUT 600)
foreach(release 1 2 3)
  set_property(TEST kafka.stored_data APPEND PROPERTY ENVIRONMENT
               SHOAL_CHANGES_${release}_MODULE=$<TARGET_FILE:changes_${release}>)
endforeach()
shoal_kafka_test(token_expiry TIMEOUT 600 COMMAND test_rotation.py Tokens)
shoal_kafka_test(token_sources TIMEOUT 900 COMMAND test_rotation.py TokenSources)
shoal_kafka_test(topic_faults TIMEOUT 300)
shoal_kafka_test(truncation TIMEOUT 600)
shoal_kafka_test(why TIMEOUT 900)
shoal_kafka_test(zones TIMEOUT 900)
if(SHOAL_TEST_TIME GREATER 1)
  shoal_kafka_test(backup TIMEOUT 900)
endif()
# The same program as against the mock cluster: among others the storm of held and re-assigned partitions.
shoal_kafka_test(storm TIMEOUT 300 COMMAND with_broker.py $<TARGET_FILE:mock_host_kafka_any>)

# The Kafka log, by itself.
add_executable(kafka_journal_log journal/kafka_client_test.cpp)
target_link_libraries(kafka_journal_log PRIVATE shoal_journal_kafka shoal_options shoal_rdkafka
                                                GTest::gmock GTest::gtest_main)
shoal_precompiled(kafka_journal_log tests)
shoal_kafka_test(journal_log TIMEOUT 300 COMMAND with_broker.py $<TARGET_FILE:kafka_journal_log>)

add_executable(kafka_revisions journal/journal_revisions_test.cpp)
target_link_libraries(kafka_revisions
                      PRIVATE shoal_features shoal_options test_paths GTest::gmock GTest::gtest_main)
add_dependencies(kafka_revisions shoal)
shoal_precompiled(kafka_revisions tests)
shoal_kafka_test(revisions TIMEOUT 300 COMMAND with_broker.py $<TARGET_FILE:kafka_revisions>)
