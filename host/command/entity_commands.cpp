// `shoal ask`, `shoal tell` and `shoal entity`.

#include <iostream>

#include "host/command/arguments.hpp"
#include "host/command/command_line.hpp"
#include "host/command/command_options.hpp"
#include "host/command/entity_pages.hpp"
#include "host/command/output/entity_text.hpp"
#include "host/command/output/report.hpp"
#include "host/command/tell_many.hpp"
#include "host/http/idempotency_key.hpp"

namespace shoal::command {
namespace {

Client& add_message_client(const Command& command) {
  Client& client = add_client(command);
  command.option("--key", client.idempotency_key, "An idempotency key: a retry with it gets the first reply")
      .check(management::check_idempotency_key)
      .form("TEXT");
  command.footer("Put -- before an id or a body that starts with -.");
  return client;
}

// A body is sent as the user wrote it, so that its numbers reach the module digit for digit.
void add_ask(const Command& command) {
  auto& request = command.state<management::AskRequest>();
  add_entity(command, request);
  command.option("message", request.message, "The message's name").required();
  command.option("json", request.body, "The message's body: one JSON value").check(check_json);
  const Client& client = add_message_client(command);
  command.action([&]() -> Exit {
    request.timeout_ms = static_cast<std::uint32_t>(client.timeout.count());
    SHOAL_TRY(reply, client.call(endpoints::ask_entity, request));
    // A turn may succeed without a reply.
    if (!reply.json.empty()) std::cout << reply.json << '\n';
    return process::exit_ok;
  });
}

void add_recipients(const Command& command, Recipients& recipients) {
  add_where(command, recipients.conditions);
  command.flag("--all", recipients.is_all, "Tell all entities of the type");
  command.option("--ids", recipients.file, "Tell the entities in this file, one id on each line; - is stdin")
      .not_empty()
      .form("FILE");
  command.number("--concurrency", recipients.concurrency, {1, 256},
                 "With many entities, the maximum of tells in flight (default 64)");
  command.flag("--yes", recipients.is_confirmed, "With many entities, do it; otherwise only count them");
}

// `words` are the arguments after the type. They lack the id if there are many recipients.
Result<void> read_tell(std::span<const std::string> words, const Recipients& recipients,
                       management::TellRequest& request) {
  if (int{recipients.is_all} + int{!recipients.conditions.empty()} + int{!recipients.file.empty()} > 1)
    return error(ErrorCode::invalid_argument, "--where, --all and --ids exclude each other");
  if (!recipients.are_many()) {
    if (words.empty()) return error(ErrorCode::invalid_argument, "id is required");
    SHOAL_TRY(id, read_entity_id(words.front()));
    request.id = std::move(id);
    words = words.subspan(1);
  }
  if (words.empty()) return error(ErrorCode::invalid_argument, "message is required");
  request.message = words.front();
  if (words.size() == 1) return success();
  const Result<void> checked = check_json(words[1]);
  if (recipients.are_many() && (words.size() > 2 || !checked))
    return error(ErrorCode::invalid_argument,
                 "with --where, --all or --ids, give no id: only a message and JSON");
  if (!checked) return error(ErrorCode::invalid_argument, "json: {}", checked.error().message);
  request.body = words[1];
  return success();
}

void add_tell(const Command& command) {
  auto& request = command.state<management::TellRequest>();
  auto& recipients = command.state<Recipients>();
  auto& words = command.state<std::vector<std::string>>();
  const auto add_word = [&words](const std::string& word) -> Result<void> {
    words.push_back(word);
    return success();
  };
  add_entity_type(command, request.type);
  command.parsed("id", add_word, "The entity's id; %XX is a byte. Omit it with --where, --all or --ids");
  command.parsed("message", add_word, "The message's name");
  command.parsed("json", add_word, "The message's body: one JSON value");
  add_recipients(command, recipients);
  const Client& client = add_message_client(command);
  command
      .option("--receipt", request.receipt,
              "Wait until the entity's home has accepted the message, has processed it, or has committed its "
              "turn. With none, a tell to a durable type waits for the commit too")
      .one_of(management::receipt_levels);
  command.action([&]() -> Exit {
    if (const auto read = read_tell(words, recipients, request); !read) {
      report(read.error().message + "\nadd --help to a command to see its usage");
      return process::exit_usage;
    }
    request.timeout_ms = static_cast<std::uint32_t>(client.timeout.count());
    if (recipients.are_many()) return tell_many(client, request, recipients);
    SHOAL_TRY(reply, client.call(endpoints::tell_entity, request));
    const Frame frame = request.receipt == "none" ? client.in_format({"accepted\n"}, R"({"accepted":true})")
                                                  : client.in_format({request.receipt + "\n"}, reply.json);
    std::cout << frame.page;
    return process::exit_ok;
  });
}

struct ShowOptions : management::RowsRequest {
  bool lists_rows = false;
};

void add_entity_show(const Command& command) {
  auto& options = command.state<ShowOptions>();
  add_entity(command, options);
  command.flag("--rows", options.lists_rows, "List a page of its rows as JSON lines, instead of its state");
  command.option("--from", options.from, "With --rows, where the page begins").form("KEY");
  command.number("--limit", options.limit, {1, management::page_limit_max},
                 "With --rows, the maximum to list (default 100)");
  const Client& client = add_client(command);
  const Watch& watch = add_watch(command);
  command.action([&] {
    const management::RowsRequest& rows = options;
    const management::EntityPath& entity = options;
    return options.lists_rows ? client.print(endpoints::list_rows, rows, rows_frame, watch)
                              : client.print(endpoints::show_entity, entity, state_frame, watch);
  });
}

void add_entity_parked(const Command& command) {
  auto& query = command.state<management::ListQuery>();
  add_entity_type(command, query.type);
  command.number("--limit", query.limit, {1, management::page_limit_max},
                 "The maximum to list (default 100)");
  const Client& client = add_client(command);
  const Watch& watch = add_watch(command);
  command.action([&] { return client.print(endpoints::list_parked, query, parked_frame, watch); });
}

// `done` is the word that confirms the change.
void add_entity_change(const Command& command,
                       const management::Endpoint<management::EntityPath, management::Nothing>& endpoint,
                       const std::string& done) {
  auto& entity = command.state<management::EntityPath>();
  add_entity(command, entity);
  const Client& client = add_client(command);
  command.action([&, done]() -> Exit {
    SHOAL_TRYV(client.call(endpoint, entity));
    std::cout << client.in_format({done + "\n"}, "{\"" + done + "\":true}").page;
    return process::exit_ok;
  });
}

}  // namespace

void add_entity_commands(const Command& root) {
  add_ask(root.add("ask", "Send a message to an entity and print its reply as one line of JSON"));
  add_tell(root.add("tell", "Send a message to one or many entities without waiting for replies"));
  const Command entity = root.group("entity", "Inspect, repair, park and erase entities");
  add_entity_show(entity.add("show", "Show the state of an active or stored entity, without activating it"));
  add_entity_list(entity);
  add_entity_history(entity);
  add_entity_watch(entity);
  add_entity_parked(
      entity.add("parked", "List the entities that are parked, or whose states cannot be read"));
  add_entity_set(entity);
  add_entity_import(entity);
  add_entity_change(entity.add("park", "Keep an entity's state, and turn its input into dead letters"),
                    endpoints::park_entity, "parked");
  add_entity_change(entity.add("unpark", "Let a parked entity accept messages again"),
                    endpoints::unpark_entity, "unparked");
  add_entity_change(entity.add("erase", "Delete a durable entity with its state, rows and reminders"),
                    endpoints::erase_entity, "erased");
}

}  // namespace shoal::command
