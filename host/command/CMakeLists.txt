find_package(CLI11 2.1 REQUIRED)
find_package(nlohmann_json 3.11 REQUIRED)

# Parses arguments and formats replies, without any I/O.
shoal_library(shoal_command_text
  SOURCES
    arguments.cpp
    letter_index.cpp
    output/application_text.cpp
    output/cluster_text.cpp
    output/edit_text.cpp
    output/entity_text.cpp
    output/event_time_text.cpp
    output/json_line.cpp
    output/json_table.cpp
    output/letter_text.cpp
    output/module_text.cpp
    output/shards_text.cpp
    output/status_text.cpp
    output/strategy_text.cpp
    output/terminal_text.cpp
    output/text_table.cpp
    output/why_text.cpp
  LINKS shoal_config shoal_api nlohmann_json::nlohmann_json
)

# Generates a project from sampled records, without any I/O.
shoal_library(shoal_scaffold
  SOURCES
    scaffold/code_names.cpp
    scaffold/connection.cpp
    scaffold/language.cpp
    scaffold/message_structs.cpp
    scaffold/project_text.cpp
    scaffold/shape.cpp
    scaffold/topic_profile.cpp
  LINKS shoal_config shoal_kafka nlohmann_json::nlohmann_json
)

shoal_library(shoal_command
  SOURCES
    application_calls.cpp
    application_commands.cpp
    application_file.cpp
    backup_commands.cpp
    client.cpp
    cluster_commands.cpp
    command.cpp
    command_line.cpp
    command_options.cpp
    completion.cpp
    configuration.cpp
    dead_letter_commands.cpp
    dev_module_command.cpp
    dev_processes.cpp
    entity_commands.cpp
    history_command.cpp
    import_command.cpp
    installation.cpp
    journal_commands.cpp
    kafka_commands.cpp
    key_commands.cpp
    list_command.cpp
    local_cluster.cpp
    long_task.cpp
    module_calls.cpp
    module_commands.cpp
    module_project.cpp
    new_command.cpp
    open_journal.cpp
    packer.cpp
    pipeline_steps.cpp
    reference_pages.cpp
    output/progress_line.cpp
    output/report.cpp
    output/terminal.cpp
    output/top_view.cpp
    output/turn_text.cpp
    output/watch.cpp
    rehearse_command.cpp
    replica_commands.cpp
    scaffold/topic_project.cpp
    set_command.cpp
    shard_commands.cpp
    sign_command.cpp
    skip_command.cpp
    source_commands.cpp
    source_watcher.cpp
    status_command.cpp
    strategy_commands.cpp
    token_commands.cpp
    top_command.cpp
    tell_many.cpp
    type_commands.cpp
    demo/demo_cluster.cpp
    demo/demo_command.cpp
    demo/flight_feed.cpp
    demo/progress.cpp
    demo/script.cpp
    demo/supervisor.cpp
    watch_command.cpp
    why_command.cpp
  LINKS shoal_app shoal_command_text shoal_feed shoal_scaffold
)
target_link_libraries(shoal_command PRIVATE CLI11::CLI11 spdlog::spdlog)
