#pragma once
// This file declares the command line of `shoal`. Each group of commands has its own source file, which
// defines the group's options and actions. Results go to stdout, and everything else goes to stderr as
// `shoal: …`. [main]

#include "host/command/command.hpp"

namespace shoal::command {

// Returns the exit code (exit_code.hpp).
int run_command_line(const Process& process, int argument_count, const char* const* arguments);

void add_host_commands(const Command& root);
void add_demo_command(const Command& root);
void add_new_command(const Command& root);
void add_pack_command(const Command& root);
void add_dev_module(const Command& dev);
void add_dev_kafka(const Command& dev);
void add_feed_commands(const Command& root);
void add_kafka_commands(const Command& root);
void add_entity_set(const Command& entity);
void add_entity_import(const Command& entity);
void add_dead_letter_commands(const Command& root);
void add_entity_commands(const Command& root);
void add_entity_list(const Command& entity);
void add_entity_history(const Command& entity);
void add_entity_watch(const Command& entity);
void add_type_commands(const Command& root);
void add_replica_commands(const Command& root);
void add_source_commands(const Command& root);
void add_shard_commands(const Command& root);
void add_strategy_commands(const Command& root);
void add_application_commands(const Command& root);
void add_module_commands(const Command& root);
void add_module_rehearse(const Command& module);
void add_cluster_commands(const Command& root);
void add_key_commands(const Command& root);
void add_token_commands(const Command& root);
void add_journal_commands(const Command& root);
void add_why_command(const Command& root);
void add_skip_command(const Command& root);
void add_backup_commands(const Command& journal);
void add_sign_command(const Command& journal);
void add_status_command(const Command& root);
void add_top_command(const Command& root);

}  // namespace shoal::command
