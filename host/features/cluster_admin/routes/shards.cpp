// The handlers for shards, moves and pins.

#include "host/api/shards.hpp"

#include "host/api/json_codec.hpp"
#include "host/features/cluster_admin/routes/cluster_routes.hpp"
#include "host/http/coordinator_call.hpp"
#include "host/http/forwarding.hpp"

namespace shoal::management {
namespace {

// A member's reply when another member lists the shards.
struct LocalShards {
  struct Shard : ShardHere {};
  struct Reader : ReaderHere {};
  std::vector<Shard> shards;
  std::optional<std::vector<Reader>> readers{};
};

void describe(Fields& fields, LocalShards::Shard& shard) {
  fields.add("type", shard.type);
  fields.add("shard", shard.shard);
  fields.add("phase", shard.phase);
  fields.add("since_ms", shard.since_ms);
  fields.add("entities", shard.entities);
}

void describe(Fields& fields, LocalShards::Reader& reader) {
  fields.add("type", reader.type);
  fields.add("shard", reader.shard);
  fields.add("status", reader.status);
}

void describe(Fields& fields, LocalShards& local) {
  fields.add("shards", local.shards);
  fields.add("readers", local.readers).optional();
}

LocalShards local_shards(const std::vector<ShardHere>& shards, const std::vector<ReaderHere>& readers) {
  LocalShards local;
  if (!readers.empty()) {
    std::vector<LocalShards::Reader>& all = local.readers.emplace();
    for (const ReaderHere& reader : readers) all.push_back({reader});
  }
  for (const ShardHere& shard : shards) local.shards.push_back({shard});
  return local;
}

// Combines the table of homes with the state that each home reports.
class ShardsMerger : public Merger {
 public:
  explicit ShardsMerger(ShardTable table) : table_(std::move(table)) {}

  Result<void> add(const MemberName& member, std::string_view reply) override {
    SHOAL_TRY(local, read_reply<LocalShards>(reply));
    add_report(member, local);
    return success();
  }

  std::optional<std::string> merged(std::vector<UnansweredMember> unanswered) override {
    return write_json(value_of(list(std::move(unanswered))));
  }

  void add_report(const MemberName& member, const LocalShards& local) {
    auto& report = reports_[member.uid];
    for (const ShardHere& shard : local.shards) report[{shard.type, shard.shard}] = shard;
    if (!local.readers) return;
    for (const ReaderHere& reader : *local.readers)
      readers_[{member.uid, reader.type, reader.shard}] = reader.status;
  }

  ShardList list(std::vector<UnansweredMember> unanswered) const {
    ShardList all{table_.coordinator, {}, table_.issues, std::move(unanswered)};
    for (const ShardHome& shard : table_.shards) add_readers_to(all.shards.emplace_back(row_of(shard)));
    return all;
  }

 private:
  ShardRow row_of(const ShardHome& shard) const {
    if (!shard.home) return {shard, "homeless", 0};
    if (shard.former) return {shard, "moving"};
    const auto report = reports_.find(shard.home->uid);
    if (report == reports_.end()) return {shard, "unknown"};
    const auto found = report->second.find({shard.type, shard.shard});
    // A home that does not know its shard yet is about to open it.
    if (found == report->second.end()) return {shard, "opening", 0};
    ShardRow row{shard, found->second.phase, found->second.entities};
    if (found->second.since_ms != 0) row.since_ms = found->second.since_ms;
    return row;
  }

  // A member that does not know of its reader yet is about to start it.
  sharding::ReaderStatus status_of(const MemberName& member, const ShardHome& shard) const {
    if (!reports_.contains(member.uid))
      return {member.name, sharding::ReaderState::blocked, 0, 0, "the host did not reply"};
    const auto found = readers_.find({member.uid, shard.type, shard.shard});
    sharding::ReaderStatus status = found == readers_.end() ? sharding::ReaderStatus{} : found->second;
    status.host = member.name;
    return status;
  }

  void add_readers_to(ShardRow& row) const {
    if (row.warming_host) row.warming_up = status_of(*row.warming_host, row);
    if (row.standby_hosts.empty()) return;
    std::vector<sharding::ReaderStatus>& standbys = row.standbys.emplace();
    for (const MemberName& member : row.standby_hosts) standbys.push_back(status_of(member, row));
  }

  ShardTable table_;
  std::map<std::uint64_t, std::map<std::pair<std::string, std::uint32_t>, ShardHere>> reports_;  // by uid
  std::map<std::tuple<std::uint64_t, std::string, std::uint32_t>, sharding::ReaderStatus> readers_;
};

// An empty `type` selects all types.
Handling handle_shard_list(ShardsApi& shards, const std::string& type, const RouteCall& call) {
  if (!call.context.deliver) return call.no_capacity();
  if (call.asker == Asker::member) {
    const auto convert = [readers = shards.readers_here(type)](const std::vector<ShardHere>& here) {
      return local_shards(here, readers);
    };
    shards.shards_here(type, Responder<LocalShards>(call).with<std::vector<ShardHere>>(convert));
    return wait_for(call.timeout);
  }
  Result<ShardTable> table = shards.table(type);
  if (!table) return call.refuse(table.error());
  const auto merger = std::make_shared<ShardsMerger>(std::move(table).value());
  return at_all_members(shards, call, merger, [&] {
    const auto convert = [merger](const std::vector<ShardHere>& here) {
      merger->add_report({}, local_shards(here, {}));
      return merger->list({});
    };
    shards.shards_here(type, Responder<ShardList>(call).with<std::vector<ShardHere>>(convert));
    return wait_for(call.timeout);
  });
}

void request_pins(const RouteTable& routes, sharding::PinsRequest request, const Responder<Pins>& respond) {
  call_coordinator<sharding::Pins>(routes.shards(), std::move(request), respond,
                                   [](const sharding::Pins& all) {
                                     Pins pins{all.type, {}};
                                     for (const sharding::Pin& pin : all.pins)
                                       pins.by_host[pin.host].push_back(pin.shard);
                                     return pins;
                                   });
}

Result<sharding::PinsRequest> replacement_of(const ReplacePins& request) {
  if (!request.pins.type.empty() && request.pins.type != request.type)
    return error(ErrorCode::invalid_argument, "\"type\" must equal the type in the path, {}", request.type);
  std::map<std::uint32_t, const std::string*> host_of;
  for (const auto& [host, shards] : request.pins.by_host) {
    // Each pin gets a copy of the name.
    if (host.empty() || host.size() > sharding::text_bytes_max)
      return error(ErrorCode::invalid_argument, "a host's name must have 1 to {} bytes",
                   sharding::text_bytes_max);
    for (const std::uint32_t shard : shards) {
      if (!host_of.emplace(shard, &host).second)
        return error(ErrorCode::invalid_argument, "shard {} appears twice: pin it to one host", shard);
    }
  }
  sharding::PinsRequest replacement{request.type, sharding::PinsRequest::Mode::replace};
  for (const auto& [shard, host] : host_of) replacement.pins.push_back({shard, *host});
  return replacement;
}

}  // namespace

void add_shard_routes(RouteTable& routes) {
  routes.begin_section(Section::shards);
  using sharding::Explanation;
  using Explain = Responder<Explanation>;
  routes.add_plain(endpoints::list_shards, [&routes](Nothing, const RouteCall& call) {
    return handle_shard_list(routes.shards(), "", call);
  });
  routes.add_plain(endpoints::list_shards_of_type, [&routes](const TypePath& path, const RouteCall& call) {
    return handle_shard_list(routes.shards(), path.type, call);
  });
  routes.add(endpoints::explain_shard, [&routes](const ShardPath& path, const Explain& respond) {
    call_coordinator<Explanation>(routes.shards(), sharding::ExplainRequest{path.type, path.shard}, respond);
  });
  routes.add(endpoints::explain_shard_of_entity, [&routes](const EntityPath& entity, const Explain& respond) {
    const Result<std::uint32_t> shard = routes.shards().coordinator()->shard_of(entity.type, entity.id);
    if (!shard) return respond.fail(shard.error());
    call_coordinator<Explanation>(routes.shards(), sharding::ExplainRequest{entity.type, shard.value()},
                                  respond);
  });
  routes.add(endpoints::move_shard, [&routes](const PlaceShard& request, const Explain& respond) {
    call_coordinator<Explanation>(routes.shards(),
                                  sharding::MoveRequest{request.type, request.shard, request.host}, respond);
  });
  routes.add(endpoints::pin_shard, [&routes](const PlaceShard& request, const Responder<Pins>& respond) {
    request_pins(routes, {.type = request.type, .pins = {{request.shard, request.host}}}, respond);
  });
  routes.add(endpoints::unpin_shard, [&routes](const ShardPath& path, const Responder<Pins>& respond) {
    request_pins(routes, {.type = path.type, .pins = {{path.shard, ""}}}, respond);
  });
  routes.add(endpoints::list_pins, [&routes](const TypePath& path, const Responder<Pins>& respond) {
    request_pins(routes, {.type = path.type}, respond);
  });
  routes.add(endpoints::replace_pins, [&routes](const ReplacePins& request, const Responder<Pins>& respond) {
    Result<sharding::PinsRequest> replacement = replacement_of(request);
    if (!replacement) return respond.fail(replacement.error());
    request_pins(routes, std::move(replacement).value(), respond);
  });
}

}  // namespace shoal::management
