#include <iostream>

#include "host/command/client.hpp"
#include "host/command/output/report.hpp"
#include "host/command/output/shards_text.hpp"
#include "host/command/perform.hpp"
#include "host/management/api/percent.hpp"
#include "host/process/exit_code.hpp"

namespace shoal::command {

int perform(const TypeSet& request, const Process&) {
  const std::string limit =
      request.active_entities_max ? std::to_string(*request.active_entities_max) : std::string("null");
  const auto reply =
      call_host_for_json(request.client, {"POST", "/v1/types/" + management::percent_encode(request.type),
                                          "{\"active_entities_max\":" + limit + "}"});
  if (!reply) return fail(reply.error());
  if (request.client.format == Format::json) {
    std::cout << reply.value().dump() << '\n';
  } else {
    std::cout << "active_entities_max = " << (request.active_entities_max ? limit : std::string("none"))
              << '\n';
  }
  const std::string missing = unanswered_text(reply.value());
  if (missing.empty()) return process::exit_ok;
  return fail(
      error(ErrorCode::failed, missing + "; the type may be as it was there: run this command again"));
}

}  // namespace shoal::command
