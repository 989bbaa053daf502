#include "host/command/command_line.hpp"

#include <array>
#include <iostream>

#include "cluster/version.hpp"
#include "host/command/reference_pages.hpp"
#include "host/kafka/client_config.hpp"
#include "host/process/exit_code.hpp"
#include "host/process/version.hpp"
#include "shoal/abi/module.h"

namespace shoal::command {
namespace {

void add_completion(const Command& root) {
  const Command command = root.add("completion", "Print a shell completion script");
  auto& shell = command.state<std::string>();
  command.option("shell", shell, "The shell")
      .required()
      .one_of(std::array<std::string_view, 3>{"bash", "zsh", "fish"});
  command.footer("For example: source <(shoal completion bash)");
  command.action([root, &shell] {
    const auto script = shell == "bash" ? bash_completion : shell == "zsh" ? zsh_completion : fish_completion;
    std::cout << script(root.description());
    return process::exit_ok;
  });
}

void add_dev_reference(const Command& root, const Command& dev) {
  const Command command = dev.add("reference", "Print a reference page of the manual as Markdown");
  auto& page = command.state<std::string>();
  command.option("page", page, "The page: commands, configuration or metrics")
      .required()
      .one_of(std::array<std::string_view, 3>{"commands", "configuration", "metrics"});
  command.action([root, &page] {
    std::cout << (page == "commands"        ? commands_reference(root.description())
                  : page == "configuration" ? configuration_reference()
                                            : metrics_reference());
    return process::exit_ok;
  });
}

void add_all_commands(const Command& root) {
  root.footer(
      "Exit codes: 0 ok, 1 failed, 2 usage, 3 a dry run found changes, 10 unhealthy, 69 host unreachable,\n"
      "78 bad configuration.");
  add_host_commands(root);
  add_demo_command(root);
  add_new_command(root);
  add_pack_command(root);
  const Command dev = root.group("dev", "Tools for development");
  add_dev_module(dev);
  add_dev_kafka(dev);
  add_dev_reference(root, dev);
  add_feed_commands(root);
  add_application_commands(root);
  add_entity_commands(root);
  add_dead_letter_commands(root);
  add_type_commands(root);
  add_replica_commands(root);
  add_source_commands(root);
  add_shard_commands(root);
  add_strategy_commands(root);
  add_module_commands(root);
  add_cluster_commands(root);
  add_key_commands(root);
  add_token_commands(root);
  add_journal_commands(root);
  add_kafka_commands(root);
  add_why_command(root);
  add_skip_command(root);
  add_status_command(root);
  add_top_command(root);
  add_completion(root);
}

}  // namespace

int run_command_line(const Process& process, int argument_count, const char* const* arguments) {
  const cluster::Build& build = cluster::this_build();
  std::string version =
      fmt::format("shoal {} (module ABI {}, cluster versions {} to {}, librdkafka {})", build.release,
                  SHOAL_ABI, build.version_min, build.version_max, kafka::library_version());
  if (process::unoptimized_notice != nullptr) version += fmt::format("\n{}", process::unoptimized_notice);
  return run_program(
      {"shoal", "Shoal: an actor runtime for entities fed from Kafka", version, add_all_commands}, process,
      argument_count, arguments);
}

}  // namespace shoal::command
