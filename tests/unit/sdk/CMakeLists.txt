# Each module under test is a program of its own: a program has one shoal_module_entry.
shoal_test(sdk_codec_test LABEL unit
           SOURCES decode_errors_test.cpp fields_test.cpp json_test.cpp json_limits_test.cpp
                   msgpack_test.cpp allocations.cpp
           LINKS shoal::sdk shoal::json shoal::msgpack)
shoal_test(sdk_context_test LABEL unit
           SOURCES context_test.cpp context_refusals_test.cpp context_module.cpp allocations.cpp
           LINKS shoal::testkit shoal::json)
# Its operators new and delete must not be seen where they are used.
set_source_files_properties(allocations.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
shoal_test(sdk_state_test LABEL unit SOURCES state_test.cpp LINKS shoal::testkit shoal::json shoal::msgpack)
shoal_test(sdk_module_test LABEL unit SOURCES module_test.cpp LINKS shoal::testkit shoal::json)
shoal_test(sdk_offsets_test LABEL unit SOURCES offsets_test.cpp LINKS shoal::sdk shoal::json)
shoal_test(sdk_testkit_test LABEL unit SOURCES testkit_test.cpp hand_made_module.cpp LINKS shoal::testkit)
target_compile_definitions(sdk_testkit_test PRIVATE SHOAL_ABI_PAGE="${PROJECT_SOURCE_DIR}/sdk/ABI.md")

add_test(NAME sdk_state_codec_is_named
         COMMAND ${CMAKE_COMMAND} -DCOMPILER=${CMAKE_CXX_COMPILER} -DSDK=${PROJECT_SOURCE_DIR}/sdk
                 -P ${CMAKE_CURRENT_SOURCE_DIR}/state_codec_is_named.cmake)
set_tests_properties(sdk_state_codec_is_named PROPERTIES LABELS unit TIMEOUT 600)

# The core headers and the testkit need the standard library only: their list of included files says so.
add_test(NAME sdk_core_headers_stand_alone
         COMMAND ${CMAKE_COMMAND} -DCOMPILER=${CMAKE_CXX_COMPILER} -DSDK=${PROJECT_SOURCE_DIR}/sdk
                 -P ${CMAKE_CURRENT_SOURCE_DIR}/core_headers_stand_alone.cmake)
set_tests_properties(sdk_core_headers_stand_alone PROPERTIES LABELS unit TIMEOUT 600)
