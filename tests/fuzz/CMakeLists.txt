# Targets over decoders of what comes from outside. With SHOAL_FUZZ, each is a program that libFuzzer runs for
# some seconds. Otherwise they all are in the program fuzz_replay, which only replays their corpora.
find_package(nlohmann_json 3.11 REQUIRED)

if(SHOAL_FUZZ)
  add_library(fuzz_entry OBJECT libfuzzer.cpp is_json.cpp)
  target_compile_features(fuzz_entry PRIVATE cxx_std_20)
  target_link_libraries(fuzz_entry PRIVATE nlohmann_json::nlohmann_json shoal_options)
else()
  set(all_targets ${CMAKE_CURRENT_BINARY_DIR}/targets.cpp)
  add_executable(fuzz_replay replay.cpp is_json.cpp ${all_targets})
  target_include_directories(fuzz_replay PRIVATE ${PROJECT_SOURCE_DIR})
  target_link_libraries(fuzz_replay PRIVATE nlohmann_json::nlohmann_json shoal_options)
  # One target's SOURCES may be in another target's library.
  target_link_options(fuzz_replay PRIVATE LINKER:--allow-multiple-definition)
  set_source_files_properties(${all_targets} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
  shoal_precompiled(fuzz_replay lanes)
endif()

# shoal_fuzz_program(NAME SOURCE LINKS…): the program fuzz_NAME.
function(shoal_fuzz_program name source)
  add_executable(fuzz_${name} ${source} $<TARGET_OBJECTS:fuzz_entry>)
  target_include_directories(fuzz_${name} PRIVATE ${PROJECT_SOURCE_DIR})
  target_link_libraries(fuzz_${name} PRIVATE ${ARGN} shoal_options)
  target_link_options(fuzz_${name} PRIVATE -fsanitize=fuzzer)
  shoal_precompiled(fuzz_${name} libraries)
endfunction()

# shoal_fuzz_target(NAME LINKS… [SOURCES…] [DEFINITIONS…]): the target in NAME.cpp with the corpus in
# corpus/NAME and, if there is one, the dictionary in NAME.dict. SOURCES are files below host/ whose own
# library is too large to link: that of the lanes needs Kafka and threads.
function(shoal_fuzz_target name)
  cmake_parse_arguments(ARG "" "" "LINKS;SOURCES;DEFINITIONS" LINKS ${ARGN})
  list(TRANSFORM ARG_SOURCES PREPEND ${PROJECT_SOURCE_DIR}/host/)
  set(corpus ${CMAKE_CURRENT_SOURCE_DIR}/corpus/${name})
  if(SHOAL_FUZZ)
    set(program fuzz_${name})
    shoal_fuzz_program(${name} ${name}.cpp ${ARG_LINKS})
    set(dictionary)
    if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${name}.dict)
      set(dictionary --dictionary ${CMAKE_CURRENT_SOURCE_DIR}/${name}.dict)
    endif()
    add_test(NAME fuzz.${name}
             COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/fuzz.py $<TARGET_FILE:fuzz_${name}>
                     --corpus ${corpus} --found ${CMAKE_BINARY_DIR}/found/${name} ${dictionary})
    set_tests_properties(fuzz.${name} PROPERTIES LABELS fuzz TIMEOUT 180)
  else()
    set(program fuzz_replay)
    target_link_libraries(fuzz_replay PRIVATE ${ARG_LINKS})
    set(replayed ${replayed} ${name} PARENT_SCOPE)
    add_test(NAME corpus.${name} COMMAND fuzz_replay ${name} ${corpus})
    set_tests_properties(corpus.${name} PROPERTIES
      LABELS corpus TIMEOUT 180 REQUIRED_FILES $<TARGET_FILE:fuzz_replay>)
  endif()
  target_sources(${program} PRIVATE ${ARG_SOURCES})
  target_compile_definitions(${program} PRIVATE ${ARG_DEFINITIONS})
endfunction()

shoal_fuzz_target(cluster_frame shoal_transport_frames)
shoal_fuzz_target(cluster_hello shoal_transport_frames)
shoal_fuzz_target(cluster_message shoal_cluster)
shoal_fuzz_target(cluster_sharding shoal_sharding)
shoal_fuzz_target(command_answer shoal_command_text)
shoal_fuzz_target(command_arguments shoal_command_text)
shoal_fuzz_target(config_document shoal_config)
shoal_fuzz_target(config_file shoal_config)
shoal_fuzz_target(csv shoal_csv)
shoal_fuzz_target(deployment shoal_application)
shoal_fuzz_target(stored_shapes shoal_stored_shapes)
shoal_fuzz_target(envelope shoal_envelopes)
shoal_fuzz_target(export shoal_backup_core)
shoal_fuzz_target(journal_bookmark shoal_journal)
shoal_fuzz_target(journal_checkpoint shoal_journal)
shoal_fuzz_target(journal_claim shoal_journal)
shoal_fuzz_target(journal_kafka_message shoal_journal)
shoal_fuzz_target(journal_memory shoal_journal)
shoal_fuzz_target(journal_record shoal_journal)
shoal_fuzz_target(journal_store_mark shoal_journal)
shoal_fuzz_target(kafka_token shoal_kafka)
shoal_fuzz_target(letter_places shoal_routes
                  SOURCES features/dead_letters/letter_places.cpp features/dead_letters/retained_wire.cpp)
shoal_fuzz_target(log_line shoal_process)
shoal_fuzz_target(record_batch shoal_kafka)
shoal_fuzz_target(record_key shoal::sdk SOURCES kafka/json_key.cpp kafka/key_format.cpp)
shoal_fuzz_target(management_body shoal_routes)
shoal_fuzz_target(management_http shoal_routes)
shoal_fuzz_target(management_member shoal_routes SOURCES features/expiry/input_horizon.cpp)
shoal_fuzz_target(management_request shoal_routes)
shoal_fuzz_target(management_tokens shoal_routes)
shoal_fuzz_target(message_structs shoal_base nlohmann_json::nlohmann_json
                  SOURCES command/scaffold/code_names.cpp command/scaffold/language.cpp
                          command/scaffold/message_structs.cpp command/scaffold/shape.cpp)
shoal_fuzz_target(module_bundle shoal_module_input)
shoal_fuzz_target(module_file shoal_module_input)
shoal_fuzz_target(module_schemas shoal_routes nlohmann_json::nlohmann_json)
shoal_fuzz_target(module_settings shoal_module_input)
shoal_fuzz_target(percent shoal_routes)
shoal_fuzz_target(registry_avro registry_codecs)
shoal_fuzz_target(registry_connect registry_base_codecs)
shoal_fuzz_target(registry_protobuf registry_codecs)
shoal_fuzz_target(revision shoal_application)
shoal_fuzz_target(sdk_allocation shoal::testkit)
shoal_fuzz_target(sdk_json shoal::json shoal::msgpack nlohmann_json::nlohmann_json)
shoal_fuzz_target(sdk_any shoal::msgpack)
shoal_fuzz_target(sdk_msgpack shoal::msgpack)
shoal_fuzz_target(sdk_row shoal::msgpack)
shoal_fuzz_target(sdk_short_cuts shoal::json shoal::msgpack)
shoal_fuzz_target(sdk_state shoal::testkit shoal::json shoal::msgpack)
shoal_fuzz_target(registry_record registry_linked)
shoal_fuzz_target(tracing shoal_otlp)
shoal_fuzz_target(section shoal_envelopes DEFINITIONS XXH_INLINE_ALL
                  SOURCES engine/messages/entity_ref.cpp engine/messages/hosts.cpp
                          engine/remote/section_pieces.cpp engine/remote/wire.cpp)
shoal_fuzz_target(blockage shoal_envelopes SOURCES engine/counters/blockage.cpp)
shoal_fuzz_target(crashes shoal_envelopes DEFINITIONS XXH_INLINE_ALL
                  SOURCES engine/messages/entity_ref.cpp engine/turns/crash.cpp engine/turns/crash_list.cpp
                          engine/turns/turn_trace.cpp)
shoal_fuzz_target(letters shoal_envelopes DEFINITIONS XXH_INLINE_ALL
                  SOURCES engine/messages/entity_ref.cpp engine/turns/letter.cpp
                          engine/turns/replayed_letter.cpp features/dead_letters/lane/letter_wire.cpp
                          api/trace_context.cpp)
shoal_fuzz_target(forwarded_record shoal_envelopes PkgConfig::ZSTD
                  SOURCES engine/turns/forwarded_record.cpp engine/turns/stored_record.cpp)
shoal_fuzz_target(pulls shoal_envelopes DEFINITIONS XXH_INLINE_ALL
                  SOURCES engine/messages/entity_ref.cpp engine/replicas/change_feed.cpp
                          engine/replicas/pull_wire.cpp engine/replicas/replica_follower.cpp
                          engine/replicas/replica_table.cpp modules/decoded_objects.cpp)

if(SHOAL_FUZZ)
  # The proof that a bug is found.
  shoal_fuzz_program(planted_bug planted_bug.cpp)
  add_test(NAME fuzz.finds_a_planted_bug
           COMMAND /usr/bin/python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_planted_bug.py
                   $<TARGET_FILE:fuzz_planted_bug>)
  set_tests_properties(fuzz.finds_a_planted_bug PROPERTIES LABELS fuzz TIMEOUT 180)
else()
  file(GLOB includes CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR} *.hpp)
  list(TRANSFORM includes REPLACE ".+" "#include \"\\0\"\n")
  list(JOIN includes "" includes)
  set(entries)
  foreach(name ${replayed})
    string(APPEND includes "namespace shoal::fuzz::${name}_target { using namespace fuzz; }\n"
           "#define fuzz fuzz::${name}_target\n#include \"tests/fuzz/${name}.cpp\"\n#undef fuzz\n")
    string(APPEND entries "{\"${name}\", ${name}_target::run},\n")
  endforeach()
  configure_file(targets.cpp.in ${all_targets} @ONLY)
endif()
