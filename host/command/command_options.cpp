#include "host/command/command_options.hpp"

#include "host/command/arguments.hpp"
#include "host/config/secret_files.hpp"

namespace shoal::command {
namespace {

// Does nothing if the variable is not set, or is empty.
Result<void> parse_variable(const Process& process, std::string_view variable, const Parser& parse) {
  for (const auto& [name, text] : process.environment) {
    if (name != variable || text.empty()) continue;
    if (const Result<void> parsed = parse(text); !parsed)
      return error(ErrorCode::invalid_argument, "{}: {}", variable, parsed.error().message);
  }
  return success();
}

Result<std::vector<std::uint32_t>> read_steps(std::string_view text) {
  management::Promotion promotion;
  for (std::size_t begin = 0; begin <= text.size();) {
    const std::size_t end = std::min(text.find(',', begin), text.size());
    const Result<std::uint64_t> share = read_number(text.substr(begin, end - begin));
    promotion.steps.push_back(share && share.value() <= 100 ? static_cast<std::uint32_t>(share.value()) : 0);
    begin = end + 1;
  }
  if (promotion.is_valid()) return promotion.steps;
  return error(ErrorCode::invalid_argument, "'{}' is not a list of ascending shares, such as 5,25,100", text);
}

Result<std::uint32_t> read_hold_ms(std::string_view text) {
  SHOAL_TRY(hold, read_timeout(text));
  return static_cast<std::uint32_t>(hold.count());
}

}  // namespace

Result<void> take_token(const Process& process, Client& client) {
  SHOAL_TRYV(parse_variable(process, "SHOAL_HOST_USER", [&client](const std::string& user) -> Result<void> {
    client.host_user = user;
    return success();
  }));
  SHOAL_TRYV(parse_variable(process, "SHOAL_TOKEN",
                            [&client](const std::string& text) { return read_token(text, client); }));
  return parse_variable(process, "SHOAL_TOKEN_FILE", [&](const std::string& path) -> Result<void> {
    if (!client.token.empty())
      return error(ErrorCode::invalid_argument, "SHOAL_TOKEN is also set: unset one");
    SHOAL_TRY(text, config::read_secret_file(process.working_directory / path));
    return read_token(text, client);
  });
}

Client& add_connection(const Command& command, std::chrono::seconds timeout) {
  auto& client = command.state<Client>();
  client.timeout = timeout;
  const Parser management = [&client](const std::string& text) { return read_management(text, client); };
  const Parser url = [&client](const std::string& text) { return read_url(text, client); };
  const Parser ca_file = [&client](const std::string& text) -> Result<void> {
    SHOAL_TRY(path, read_path(text));
    client.ca_file = std::move(path);
    return success();
  };
  command.before_options([=, &client]() -> Result<void> {
    SHOAL_TRYV(parse_variable(command.process(), "SHOAL_MANAGEMENT", management));
    SHOAL_TRYV(parse_variable(command.process(), "SHOAL_URL", url));
    SHOAL_TRYV(parse_variable(command.process(), "SHOAL_CA_FILE", ca_file));
    return take_token(command.process(), client);
  });
  command
      .parsed("--management", management,
              "The host's management address (default $SHOAL_MANAGEMENT, or 127.0.0.1:8558)")
      .form("HOST:PORT");
  command.parsed("--url", url, "The host's ingress (default $SHOAL_URL); the token comes from $SHOAL_TOKEN")
      .form("URL")
      .excludes("--management");
  command.parsed("--ca-file", ca_file, "The certificates to trust (default $SHOAL_CA_FILE, or the system's)")
      .form("FILE");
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
              "Refresh at this interval (default 2s) until SIGINT, SIGTERM or q; give it last")
      .implicit("2s")
      .form("[DURATION]");
  return watch;
}

Watch& add_follow(const Command& command, std::size_t& limit) {
  auto& follow = command.state<Watch>();
  command
      .option("-f,--follow", follow, read_interval,
              "Poll for new ones at this interval (default 1s) until SIGINT, SIGTERM or q; give it last")
      .implicit("1s")
      .form("[DURATION]");
  command.number("--limit", limit, {1, management::page_limit_max}, "The maximum per request (default 100)");
  return follow;
}

void add_canary(const Command& command, std::uint32_t& share, management::Promotion& promotion) {
  command
      .number("--share", share, {1, 100},
              "The percentage of entities that switch to a new version (default 100)")
      .form("1..100");
  command
      .option("--steps", promotion.steps, read_steps,
              "Promote a new version through these shares, such as 5,25,100")
      .form("SHARES")
      .excludes("--share");
  command.option("--hold", promotion.hold_ms, read_hold_ms, "The minimum duration of each step (default 2m)")
      .form("DURATION")
      .needs("--steps");
}

void add_entity_type(const Command& command, std::string& type) {
  command.option("type", type, "The entity type").required();
}

void add_entity(const Command& command, management::EntityPath& entity) {
  add_entity_type(command, entity.type);
  command.option("id", entity.id, read_entity_id, "The entity's id; %XX is a byte, as in 'shoal entity list'")
      .required();
}

Option add_assignments(const Command& command, const std::string& name, Assignments& slot,
                       const std::string& doc) {
  const auto parse = [&slot](const std::string& text) -> Result<void> {
    SHOAL_TRY(assignment, read_assignment(text));
    slot.insert_or_assign(assignment.first, assignment.second);
    return success();
  };
  return command.repeated(name, parse, doc).form("KEY=VALUE");
}

}  // namespace shoal::command
