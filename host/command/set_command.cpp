// `shoal entity set`.

#include <iostream>

#include "host/api/json_text.hpp"
#include "host/command/arguments.hpp"
#include "host/command/command_line.hpp"
#include "host/command/command_options.hpp"
#include "host/command/output/edit_text.hpp"
#include "host/process/exit_code.hpp"
#include "shoal/detail/byte_order_mark.hpp"

namespace shoal::command {
namespace {

constexpr std::size_t set_body_bytes_max = 1024 * 1024;
constexpr const char* set_in_doubt_advice =
    "check the entity with 'shoal entity show' before you repeat this";

struct SetArguments {
  management::SetRequest request;
  bool is_confirmed = false;
};

Result<std::string> read_set_body(const std::string& argument) {
  std::string body = argument;
  if (argument == "-") {
    body.resize(set_body_bytes_max + 1);
    std::cin.read(body.data(), std::ssize(body));
    body.resize(static_cast<std::size_t>(std::cin.gcount()));
  }
  if (body.size() > set_body_bytes_max) return error(ErrorCode::invalid_argument, "the value exceeds 1 MiB");
  const std::string_view json = detail::without_byte_order_mark(body);
  SHOAL_TRYV(check_json(json));
  return std::string(json);
}

// A request whose outcome is unknown is never repeated, because that could overwrite later turns.
Exit run_set(const Client& client, SetArguments& arguments) {
  management::SetRequest& request = arguments.request;
  if (request.body.empty() != request.deletes)
    return error(ErrorCode::invalid_argument, "give either a JSON value or, for a row, --delete");
  request.options = {.dry_run = !arguments.is_confirmed, .lists_changes = true};
  auto reply = client.call(endpoints::set_entity, request);
  if (!reply && reply.error().http_status == 504)
    reply.error().message.append("\n").append(set_in_doubt_advice);
  if (!reply) return Error(reply.error());
  const management::EditOutcome& outcome = reply.value().value;
  const bool is_preview = outcome.is_change() && !arguments.is_confirmed;
  const std::string text = fmt::format("{}{}\n{}", is_preview ? "would be " : "",
                                       management::name_of(management::edit_status_names, outcome.status),
                                       edited_fields_text(outcome));
  std::cout << client.in_format({text}, reply.value().json).page << std::flush;
  if (!is_preview) return process::exit_ok;
  const bool suggests_etag = request.if_match.empty() && !outcome.etag.empty();
  return error(ErrorCode::failed, "nothing was changed: add --yes{} to do this",
               suggests_etag ? " --if-match " + outcome.etag : "");
}

}  // namespace

void add_entity_set(const Command& entity) {
  const Command command = entity.add("set", "Replace or patch an entity's state, or one of its rows");
  auto& arguments = command.state<SetArguments>();
  management::SetRequest& request = arguments.request;
  add_entity(command, request);
  command.option("json", request.body, read_set_body,
                 "The new state or row value, or - to read it from stdin");
  command.flag("--patch", request.is_patch, "The JSON is a merge patch: it names only the fields to change");
  const Option map =
      command.option("--map", request.map, "Change a row of this collection").not_empty().form("NAME");
  const auto read_key = [](const std::string& text) -> Result<std::string> { return setting_json(text); };
  command.option("--key", request.key, read_key, "The row's key, as JSON or plain text")
      .form("JSON")
      .needs("--map");
  map.needs("--key");
  command.flag("--delete", request.deletes, "Delete the row");
  command.option("--if-match", request.if_match, "Fail unless the state or row still has this etag")
      .not_empty()
      .form("ETAG");
  command.flag("--yes", arguments.is_confirmed, "Do it; otherwise only show what would change");
  Client& client = add_client(command, coordinator_timeout);
  client.in_doubt_advice = set_in_doubt_advice;
  command.action([&] { return run_set(client, arguments); });
}

}  // namespace shoal::command
