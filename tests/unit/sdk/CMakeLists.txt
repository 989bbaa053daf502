# Each module under test is a program of its own: a program has one shoal_module_entry.
shoal_test(sdk_codec_test LABEL unit
           SOURCES any_test.cpp decode_errors_test.cpp field_types_test.cpp fields_test.cpp json_test.cpp
                   json_limits_test.cpp json_oracle_test.cpp msgpack_test.cpp standard_types_test.cpp
                   msgpack_foreign_test.cpp short_cuts_test.cpp storage_fault_test.cpp wide_struct_test.cpp
                   spellings_test.cpp allocations.cpp
           LINKS shoal::sdk shoal::json shoal::msgpack nlohmann_json::nlohmann_json)
shoal_test(sdk_base_test LABEL unit SOURCES base/numbers_test.cpp LINKS shoal_base)
shoal_test(sdk_context_test LABEL unit
           SOURCES context_test.cpp context_refusals_test.cpp context_module.cpp allocations.cpp
                   event_time_test.cpp
           LINKS shoal::testkit shoal::json)
# Its operators new and delete must not be seen where they are used.
set_source_files_properties(allocations.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
shoal_test(sdk_state_test LABEL unit SOURCES state_test.cpp state_guard_test.cpp
           LINKS shoal::testkit shoal::json shoal::msgpack)
shoal_test(sdk_msgpack_define_test LABEL unit SOURCES msgpack_define_test.cpp
           LINKS shoal::testkit shoal::json shoal::msgpack)
shoal_test(sdk_preserved_fields_test LABEL unit SOURCES preserved_fields_test.cpp
           LINKS shoal::testkit shoal::json shoal::msgpack)
shoal_test(sdk_rows_test LABEL unit SOURCES rows_test.cpp row_keys_test.cpp allocations.cpp
           LINKS shoal::testkit shoal::json shoal::msgpack)
shoal_test(sdk_operator_test LABEL unit SOURCES operator_test.cpp operator_oracle_test.cpp
           late_input_test.cpp window_change_test.cpp allocations.cpp
           LINKS shoal::testkit shoal::json shoal::msgpack)
shoal_test(sdk_foreign_key_join_test LABEL unit SOURCES foreign_key_join_test.cpp
           LINKS shoal::testkit shoal::json shoal::msgpack)
shoal_test(sdk_stored_formats_test LABEL unit SOURCES stored_formats_test.cpp
           LINKS shoal::testkit shoal::json shoal::msgpack nlohmann_json::nlohmann_json)
shoal_test(sdk_stored_versions_test LABEL unit SOURCES stored_versions_test.cpp
           LINKS shoal::testkit shoal::json shoal::msgpack)
shoal_test(sdk_files_test LABEL unit SOURCES files_test.cpp LINKS shoal_base)
shoal_test(sdk_module_test LABEL unit SOURCES module_test.cpp LINKS shoal::testkit shoal::json)
shoal_test(sdk_schema_test LABEL unit SOURCES schema_test.cpp
           LINKS shoal::testkit shoal::json nlohmann_json::nlohmann_json)
shoal_test(sdk_pipeline_test LABEL unit SOURCES pipeline_test.cpp LINKS shoal::testkit shoal::json)
shoal_test(sdk_message_id_test LABEL unit SOURCES message_id_test.cpp LINKS shoal::testkit shoal::json)
shoal_test(sdk_returned_reply_test LABEL unit SOURCES returned_reply_test.cpp
           LINKS shoal::testkit shoal::json)
shoal_test(sdk_typed_messages_test LABEL unit SOURCES typed_messages_test.cpp
           LINKS shoal::testkit shoal::json shoal::msgpack)
shoal_test(sdk_batch_test LABEL unit SOURCES batch_test.cpp LINKS shoal::testkit shoal::json)
shoal_test(sdk_offsets_test LABEL unit SOURCES offsets_test.cpp LINKS shoal::sdk shoal::json)
shoal_test(sdk_testkit_test LABEL unit SOURCES testkit_test.cpp hand_made_module.cpp LINKS shoal::testkit)

shoal_test(sdk_allocation_test LABEL unit
           SOURCES allocation_test.cpp allocation_json_test.cpp strategy_laws_test.cpp
           LINKS shoal::testkit shoal_sharding ${CMAKE_DL_LIBS})
shoal_full_tier(sdk_allocation_test.strategy_laws)
add_dependencies(sdk_allocation_test test_module_evenly test_module_misbehaving test_module_placing
                 test_module_probe)

# Each is a script in which the compiler looks at sources.
foreach(script revert_mistakes_are_named state_codec_is_named strategy_mistakes_are_named
               hook_and_field_mistakes_are_named callback_and_name_mistakes_are_named
               typed_mistakes_are_named core_headers_stand_alone)
  add_test(NAME sdk_${script}
           COMMAND ${CMAKE_COMMAND} -DCOMPILER=${CMAKE_CXX_COMPILER} -DSDK=${PROJECT_SOURCE_DIR}/sdk
                   -P ${CMAKE_CURRENT_SOURCE_DIR}/${script}.cmake)
  set_tests_properties(sdk_${script} PROPERTIES LABELS unit TIMEOUT 600)
endforeach()
