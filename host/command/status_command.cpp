// `shoal status`.

#include "host/api/health.hpp"
#include "host/command/command_line.hpp"
#include "host/command/command_options.hpp"
#include "host/command/output/event_time_text.hpp"
#include "host/command/output/status_text.hpp"
#include "host/process/exit_code.hpp"

namespace shoal::command {

void add_status_command(const Command& root) {
  const Command command = root.add("status", "Show a host's health, sources, sinks and types");
  const Client& client = add_client(command);
  const Watch& watch = add_watch(command);
  command.footer("Exit code 10 if the host is not ready, or is unhealthy.");
  command.action([&] {
    return show(watch, client.format, [&]() -> Result<Frame> {
      SHOAL_TRY(reply, client.call(endpoints::show_status, {}));
      const auto status = nlohmann::ordered_json::parse(reply.json, nullptr, false);
      const std::string text = status_text(status) + event_time_tables(reply.value.event_time);
      return client.in_format({text, is_healthy(status) ? process::exit_ok : process::exit_unhealthy},
                              reply.json);
    });
  });
}

}  // namespace shoal::command
