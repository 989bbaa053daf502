shoal_test(test_unit_host_config LABEL unit
  SOURCES
    cluster_consistency_test.cpp
    document_edit_test.cpp
    document_text_test.cpp
    duration_test.cpp
    explain_test.cpp
    loader_test.cpp
    pipeline_consistency_test.cpp
    publish_test.cpp
    quantity_test.cpp
    reference_test.cpp
    references_test.cpp
    reload_test.cpp
    replica_consistency_test.cpp
    secret_files_test.cpp
    secrets_test.cpp
    source_consistency_test.cpp
    source_values_test.cpp
    strategy_consistency_test.cpp
    suggestion_test.cpp
    toml_text_test.cpp
    type_placement_test.cpp
    type_settings_test.cpp
  LINKS shoal_config
)
