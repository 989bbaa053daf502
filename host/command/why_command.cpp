// `shoal why`.

#include <string>

#include "host/api/percent.hpp"
#include "host/api/why.hpp"
#include "host/command/arguments.hpp"
#include "host/command/command_line.hpp"
#include "host/command/command_options.hpp"
#include "host/command/output/why_text.hpp"

namespace shoal::command {

void add_why_command(const Command& root) {
  struct Arguments {
    std::string subject;
    std::string id;
    bool is_json = false;
  };
  const Command command = root.add("why", "Explain what is wrong in the cluster, or with one of its parts");
  auto& arguments = command.state<Arguments>();
  command
      .option("subject", arguments.subject,
              "A host, a type, TYPE/SHARD or TOPIC/PARTITION; by default, the whole cluster")
      .not_empty();
  command
      .option("id", arguments.id, read_entity_id,
              "The id of an entity of that type; %XX is a byte, as in 'shoal entity list'")
      .not_empty();
  Client& client = add_client(command);
  command.flag("--json", arguments.is_json, "Short for --format json");
  const Watch& watch = add_watch(command);
  command.footer("Exit code 10 if there is an issue, or if a member does not answer.");
  command.action([&] {
    if (arguments.is_json) client.format = Format::json;
    const std::string about =
        arguments.subject + (arguments.id.empty() ? "" : " " + management::percent_encode(arguments.id));
    return client.print(endpoints::why, {about}, why_frame, watch);
  });
}

}  // namespace shoal::command
