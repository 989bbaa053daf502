#include "host/command/command_options.hpp"

#include "host/command/arguments.hpp"

namespace shoal::command {

CLI::App& group(CLI::App& parent, const std::string& name, const std::string& doc) {
  CLI::App* command = parent.add_subcommand(name, doc);
  command->require_subcommand(1);
  return *command;
}

void add_config(CLI::App& command, ConfigSource& source) {
  command.add_option("--config", source.file, "The configuration file; without it the defaults hold")
      ->option_text("FILE");
  command.add_option("--set", source.sets, "Sets one key; wins over file and environment; may be repeated")
      ->option_text("KEY=VALUE")
      ->allow_extra_args(false);
}

void add_format(CLI::App& command, Format& format) {
  add_read(command, "--format", format, read_format, "text for people, json for one JSON document on a line")
      ->option_text("text|json");
}

void add_client(CLI::App& command, Client& client) {
  add_connection(command, client);
  add_format(command, client.format);
}

void add_connection(CLI::App& command, Client& client) {
  command
      .add_option_function<std::string>(
          "--management",
          [&client](const std::string& text) {
            if (auto read = read_management(text, client); !read) {
              throw CLI::ValidationError("--management", read.error().message);
            }
          },
          "The host's management interface (default 127.0.0.1:8558)")
      ->option_text("HOST:PORT");
  add_read(
      command, "--timeout", client.timeout, read_timeout,
      "How long to wait for the answer (default " + std::to_string(client.timeout.count() / 1'000) + "s)")
      ->option_text("DURATION");
}

void add_watch(CLI::App& command, Watch& watch) {
  add_read(command, "--watch", watch, read_interval,
           "Look again every so often (default 2 s) until SIGINT, SIGTERM or q; as the last option")
      ->expected(0, 1)
      ->default_str("2")
      ->option_text("[SECONDS]");
}

void add_assignments(CLI::App& command, const std::string& name, Assignments& slot, const std::string& doc) {
  const auto read = [&slot, name](const std::vector<std::string>& texts) {
    for (const std::string& text : texts) {
      const auto assignment = read_assignment(text);
      if (!assignment) throw CLI::ValidationError(name, assignment.error().message);
      slot.insert_or_assign(assignment.value().first, assignment.value().second);
    }
  };
  command.add_option_function<std::vector<std::string>>(name, read, doc)
      ->allow_extra_args(false)
      ->option_text("KEY=VALUE");
}

}  // namespace shoal::command
