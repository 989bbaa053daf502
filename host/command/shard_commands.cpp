#include "host/command/arguments.hpp"
#include "host/command/client.hpp"
#include "host/command/output/shards_text.hpp"
#include "host/command/output/strategy_text.hpp"
#include "host/command/output/watch.hpp"
#include "host/command/perform.hpp"
#include "host/management/api/percent.hpp"
#include "host/process/exit_code.hpp"

namespace shoal::command {
namespace {

using Json = nlohmann::ordered_json;

std::string shard_target(const std::string& type, std::uint64_t shard) {
  return "/v1/shards/" + management::percent_encode(type) + "/" + std::to_string(shard);
}

}  // namespace

int perform(const ShardList& request, const Process&) {
  const std::string target =
      request.type.empty() ? "/v1/shards" : "/v1/shards/" + management::percent_encode(request.type);
  return show(request.watch, request.client.format, [&]() -> Result<Look> {
    SHOAL_TRY(document, call_host_for_json(request.client, {"GET", target, ""}));
    if (request.client.format == Format::json) return Look{document.dump() + "\n", process::exit_ok};
    return Look{shards_text(document), process::exit_ok, unanswered_text(document)};
  });
}

int perform(const ShardExplain& request, const Process&) {
  const Result<std::uint64_t> number = read_number(request.which);
  const bool is_shard = number && !request.is_id;
  const std::string id = is_shard ? "" : management::percent_encode(request.which);
  const std::string target =
      is_shard ? shard_target(request.type, number.value())
               : "/v1/entities/" + management::percent_encode(request.type) + "/" + id + "/shard";
  Result<Json> answer = call_host_for_json(request.client, {"GET", target, ""});
  if (is_shard && has_status(answer, 404))
    answer.error().message += "\nif " + request.which + " is the id of an entity, add --id";
  return print_answer(request.client, answer, [&](const Json& shard) { return shard_text(shard, id); });
}

int perform(const ShardMove& request, const Process&) {
  const Call call{"POST", shard_target(request.type, request.shard) + "/move",
                  body_of({{"host", request.host}})};
  return print_answer(request.client, call_host_for_json(request.client, call), move_text);
}

int perform(const ShardPin& request, const Process&) {
  const std::string target = shard_target(request.type, request.shard) + "/pin";
  const Call call = request.host.empty() ? Call{"DELETE", target, ""}
                                         : Call{"PUT", target, body_of({{"host", request.host}})};
  return print_answer(request.client, call_host_for_json(request.client, call),
                      [&](const Json& pins) { return pin_text(pins, request.shard); });
}

}  // namespace shoal::command
