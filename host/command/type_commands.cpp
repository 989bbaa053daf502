// `shoal type`: resumes a type that has stopped taking input.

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

}  // namespace

void add_type_commands(const Command& root) {
  const Command type = root.group("type", "Manage entity types");
  add_type_resume(
      type.add("resume", "Close a type's circuit breakers, and end its suspension after crashes"));
}

}  // namespace shoal::command
