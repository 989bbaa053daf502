#include "host/command/command_options.hpp"

#include "host/command/arguments.hpp"

namespace shoal::command {

Client& add_connection(const Command& command, std::chrono::seconds timeout) {
  auto& client = command.state<Client>();
  client.timeout = timeout;
  const auto parse = [&client](const std::string& text) -> Result<void> {
    // The option replaces the variable's whole address, even if it names only a host.
    Client named;
    SHOAL_TRYV(read_management(text, named));
    client.host = named.host;
    client.port = named.port;
    return success();
  };
  command.environment("SHOAL_MANAGEMENT", parse);
  command
      .parsed("--management", parse,
              "The host's management address (default $SHOAL_MANAGEMENT, or 127.0.0.1:8558)")
      .form("HOST:PORT");
  command
      .option("--timeout", client.timeout, read_timeout,
              fmt::format("How long to wait for the reply (default {}s)", timeout.count()))
      .form("DURATION");
  return client;
}

Client& add_client(const Command& command, std::chrono::seconds timeout) {
  Client& client = add_connection(command, timeout);
  add_format(command, client.format);
  return client;
}

void add_format(const Command& command, Format& format) {
  command.option("--format", format, read_format, "text (default), or json for one JSON document per line")
      .form("text|json");
}

ConfigSource& add_config(const Command& command) {
  auto& source = command.state<ConfigSource>();
  command
      .option("--config", source.file, read_path, "The configuration file; without one, the defaults apply")
      .form("FILE");
  command.option("--set", source.sets, "Set a key, overriding the file and the environment; repeatable")
      .form("KEY=VALUE");
  return source;
}

Watch& add_watch(const Command& command) {
  auto& watch = command.state<Watch>();
  command
      .option("--watch", watch, read_interval,
              "Refresh at this interval (default 2) until SIGINT, SIGTERM or q; give it last")
      .implicit("2")
      .form("[SECONDS]");
  return watch;
}

Watch& add_follow(const Command& command, std::size_t& limit) {
  auto& follow = command.state<Watch>();
  command
      .option("-f,--follow", follow, read_interval,
              "Poll for new ones at this interval (default 1) until SIGINT, SIGTERM or q; give it last")
      .implicit("1")
      .form("[SECONDS]");
  command.number("--limit", limit, {1, management::page_limit_max}, "The maximum per request (default 100)");
  return follow;
}

void add_entity_type(const Command& command, std::string& type) {
  command.option("type", type, "The entity type").required();
}

void add_entity(const Command& command, management::EntityPath& entity) {
  add_entity_type(command, entity.type);
  command.option("id", entity.id, read_entity_id, "The entity's id; %XX is a byte, as in 'shoal entity list'")
      .required();
}

void add_assignments(const Command& command, const std::string& name, Assignments& slot,
                     const std::string& doc) {
  const auto parse = [&slot](const std::string& text) -> Result<void> {
    SHOAL_TRY(assignment, read_assignment(text));
    slot.insert_or_assign(assignment.first, assignment.second);
    return success();
  };
  command.repeated(name, parse, doc).form("KEY=VALUE");
}

}  // namespace shoal::command
