#include "host/command/client.hpp"
#include "host/command/perform.hpp"
#include "host/command/shards_text.hpp"
#include "host/command/watch.hpp"
#include "host/management/percent.hpp"
#include "host/process/exit_code.hpp"

namespace shoal::command {

int perform(const ShardList& request, const Process&) {
  const std::string target =
      request.type.empty() ? "/v1/shards" : "/v1/shards/" + management::percent_encode(request.type);
  return show(request.watch, request.client.format, [&]() -> Result<Look> {
    SHOAL_TRY(document, call_host_for_json(request.client, {"GET", target, ""}));
    if (request.client.format == Format::json) return Look{document.dump() + "\n", process::exit_ok};
    return Look{shards_text(document), process::exit_ok, unanswered_text(document)};
  });
}

}  // namespace shoal::command
