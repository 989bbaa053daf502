#include "host/command/client.hpp"
#include "host/command/output/status_text.hpp"
#include "host/command/output/watch.hpp"
#include "host/command/perform.hpp"
#include "host/process/exit_code.hpp"

namespace shoal::command {

int perform(const Status& request, const Process&) {
  return show(request.watch, request.client.format, [&request]() -> Result<Look> {
    SHOAL_TRY(status, call_host_for_json(request.client, {"GET", "/v1/status", ""}));
    return Look{request.client.format == Format::json ? status.dump() + "\n" : status_text(status),
                is_ready(status) ? process::exit_ok : process::exit_unhealthy};
  });
}

}  // namespace shoal::command
