// The routes of shards: our own below /v1, Akka Management's below /cluster.

#include <map>
#include <memory>
#include <set>
#include <utility>

#include "host/management/api/json_codec.hpp"
#include "host/management/api/type_messages.hpp"
#include "host/management/http/problem.hpp"
#include "host/management/http/route_call.hpp"
#include "host/management/routes/passing_on.hpp"
#include "host/management/routes/routes.hpp"

namespace shoal::management {
namespace {

Json name_json(const std::optional<MemberName>& member) {
  if (!member) return nullptr;
  return {{"name", member->name}, {"address", text_or_null(member->address)}};
}

// What a member answers of itself.
Json shards_here_json(const std::vector<ShardHere>& shards) {
  Json shown = Json::array();
  for (const ShardHere& one : shards) {
    shown.push_back({{"type", one.type},
                     {"shard", one.shard},
                     {"phase", one.phase},
                     {"since_ms", one.since_ms},
                     {"entities", one.entities}});
  }
  return {{"shards", std::move(shown)}};
}

// The table, with what the homes say of their shards.
class ShardsMerger : public Merger {
 public:
  explicit ShardsMerger(ShardTable table) : table_(std::move(table)) {}

  void add(const MemberName& member, const Json& part) override {
    Shards shards;
    for (const Json& one : part.at("shards")) {
      const ShardHere here{one.at("type").get<std::string>(), whole_number<std::uint32_t>(one.at("shard")),
                           one.at("phase").get<std::string>(),
                           whole_number<std::uint64_t>(one.at("since_ms")),
                           whole_number<std::uint64_t>(one.at("entities"))};
      shards[{here.type, here.shard}] = here;
    }
    said_[member.uid] = std::move(shards);
  }

  std::optional<Json> whole() override { return std::make_optional<Json>(document()); }

  Json document() const {
    Json shards = Json::array();
    for (const ShardHome& shard : table_.shards) shards.push_back(row_of(shard));
    return {{"coordinator", name_json(table_.coordinator)},
            {"shards", std::move(shards)},
            {"issues", Json::parse(write_json(value_of(table_.issues)))},
            {"unanswered", Json::array()}};
  }

 private:
  using Shards = std::map<std::pair<std::string, std::uint32_t>, ShardHere>;

  // A home that has not heard of its shard yet is about to open it.
  ShardHere state_of(const ShardHome& shard) const {
    const auto as = [&](const char* phase) { return ShardHere{shard.type, shard.shard, phase, 0, 0}; };
    if (!shard.home) return as("homeless");
    if (shard.former) return as("moving");
    const auto said = said_.find(shard.home->uid);
    if (said == said_.end()) return as("unknown");
    const auto found = said->second.find({shard.type, shard.shard});
    return found == said->second.end() ? as("opening") : found->second;
  }

  Json row_of(const ShardHome& shard) const {
    const ShardHere state = state_of(shard);
    const std::uint64_t since_ms = state.since_ms != 0 ? state.since_ms : shard.since_ms;
    const bool is_counted = state.phase != "unknown" && state.phase != "moving";
    return {{"type", shard.type},
            {"shard", shard.shard},
            {"home", name_json(shard.home)},
            {"former", name_json(shard.former)},
            {"phase", state.phase},
            {"since_ms", since_ms == 0 ? Json(nullptr) : Json(since_ms)},
            {"entities", is_counted ? Json(state.entities) : Json(nullptr)},
            {"cause", text_or_null(shard.cause)},
            {"reason", text_or_null(shard.reason)},
            {"pin", text_or_null(shard.pin)}};
  }

  ShardTable table_;
  std::map<std::uint64_t, Shards> said_;  // by member
};

Json akka_regions_json(const std::vector<ShardHere>& shards) {
  Json regions = Json::array();
  for (const ShardHere& one : shards) {
    if (one.phase != "open") continue;
    regions.push_back({{"shardId", std::to_string(one.shard)}, {"numEntities", one.entities}});
  }
  return {{"regions", std::move(regions)}};
}

// Answers with a document that is made of this host's shards.
void show_shards_here(ShardsApi& shards, const RouteCall& call,
                      const std::function<Json(const std::vector<ShardHere>&)>& document_of) {
  shards.shards_here(call.type, [deliver = call.deliver, document_of,
                                 target = call.request.target](Result<std::vector<ShardHere>> here) {
    deliver([here = std::move(here), document_of, target] {
      return here ? json_response(200, line_of(document_of(here.value()))) : problem(here.error(), target);
    });
  });
}

}  // namespace

Handling Routes::shards(const Call& call) {
  const auto none = query_value(call.target.query, "");
  if (!none.has_value()) return call.refuse(none.error());
  if (!call.deliver) return call.no_capacity();
  if (call.asker == Asker::member) {
    show_shards_here(host_.shards(), call, shards_here_json);
    return wait_for(options_.answer_timeout);
  }
  Result<ShardTable> homes = host_.shards().table(call.type);
  if (!homes.has_value()) return call.refuse(homes.error());
  const auto merger = std::make_shared<ShardsMerger>(std::move(homes).value());
  if (auto gathered = gather(host_.shards(), call, merger)) return std::move(*gathered);
  show_shards_here(host_.shards(), call, [merger](const std::vector<ShardHere>& here) {
    merger->add({}, shards_here_json(here));
    return merger->document();
  });
  return wait_for(options_.answer_timeout);
}

Handling Routes::type_messages(const Call& call) {
  const auto none = query_value(call.target.query, "");
  if (!none.has_value()) return call.refuse(none.error());
  const Result<std::vector<MessageInfo>> messages = host_.shards().messages(call.type);
  if (!messages.has_value()) return call.refuse(messages.error());
  return answer(json_response(200, messages_json(call.type, messages.value())));
}

Handling Routes::akka_shard_types(const Call& call) {
  const auto none = query_value(call.target.query, "");
  if (!none.has_value()) return call.refuse(none.error());
  const Result<ShardTable> homes = host_.shards().table("");
  if (!homes.has_value()) return call.refuse(homes.error());
  std::set<std::string> types;
  for (const ShardHome& shard : homes.value().shards) types.insert(shard.type);
  return answer(json_response(200, line_of({{"entityTypeKeys", types}})));
}

Handling Routes::akka_shards(const Call& call) {
  const auto none = query_value(call.target.query, "");
  if (!none.has_value()) return call.refuse(none.error());
  const Result<ShardTable> homes = host_.shards().table(call.type);
  if (!homes.has_value()) return call.refuse(homes.error());
  if (!call.deliver) return call.no_capacity();
  show_shards_here(host_.shards(), call, akka_regions_json);
  return wait_for(options_.answer_timeout);
}

}  // namespace shoal::management
