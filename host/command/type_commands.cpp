// `shoal type`: resumes a type that has stopped taking input, and deletes its orphaned rows.

#include "host/api/types.hpp"
#include "host/command/arguments.hpp"
#include "host/command/command_line.hpp"
#include "host/command/command_options.hpp"
#include "host/command/output/entity_text.hpp"

#include <iostream>

#include "host/process/exit_code.hpp"

namespace shoal::command {

namespace {

void add_type_resume(const Command& command) {
  auto& request = command.state<management::ResumeType>();
  add_entity_type(command, request.type);
  command.flag("--keep-rejecting", request.keep_rejecting,
               "Keep each circuit breaker closed until its shard's next success, however many dead letters "
               "that takes");
  const Client& client = add_client(command);
  command.action([&]() -> Exit {
    SHOAL_TRY(reply, client.call(endpoints::resume_type, request));
    std::cout << client.in_format({"resumed\n"}, reply.json).page;
    const std::string missing = unanswered_text(reply.value.unanswered);
    if (missing.empty()) return process::exit_ok;
    return error(ErrorCode::failed, "{}; circuit breakers may still be open there: run this command again",
                 missing);
  });
}

void add_type_drop_rows(const Command& command) {
  struct Arguments {
    management::DropRows request;
    bool is_confirmed = false;
  };
  auto& arguments = command.state<Arguments>();
  add_entity_type(command, arguments.request.type);
  command.option("collection", arguments.request.collection, "The name of the collection or operator")
      .required();
  command.flag("--yes", arguments.is_confirmed, "Do it; a rollback does not bring the rows back");
  const Client& client = add_client(command);
  command.action([&]() -> Exit {
    if (!arguments.is_confirmed)
      return error(ErrorCode::failed, "nothing was deleted: add --yes to delete these rows permanently");
    SHOAL_TRY(reply, client.call(endpoints::drop_rows, arguments.request));
    std::cout << client.in_format({"deleting: `shoal why` counts the rows that are left\n"}, reply.json).page;
    const std::string missing = unanswered_text(reply.value.unanswered);
    if (missing.empty()) return process::exit_ok;
    return error(ErrorCode::failed, "{}; the rows may stay there: run this command again", missing);
  });
}

}  // namespace

void add_type_commands(const Command& root) {
  const Command type = root.group("type", "Manage entity types");
  add_type_resume(
      type.add("resume", "Close a type's circuit breakers, and end its suspension after crashes"));
  add_type_drop_rows(
      type.add("drop-rows", "Delete the rows of a collection that the module no longer declares"));
}

}  // namespace shoal::command
