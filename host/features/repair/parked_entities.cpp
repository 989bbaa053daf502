// Lists, parks and unparks entities, and resumes types.

#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

#include "host/engine/lane.hpp"
#include "host/engine/messages/lane_clock.hpp"
#include "host/engine/outputs/commit_wait.hpp"
#include "host/features/repair/repair.hpp"
#include "host/features/repair/routes/repair_routes.hpp"

namespace shoal::control {

namespace {

using management::Callback;
using management::ParkedEntity;
using Acknowledge = management::Responder<management::Nothing>;

// Returns the entities that have failed too often, have crashed a host, are parked by an operator or the
// configuration, or could not be recovered from the log.
std::vector<ParkedEntity> read_parked(engine::Lane& lane, engine::TypeNumber type,
                                      const engine::Placement& placement, std::size_t limit) {
  const std::int64_t epoch_ms = (engine::wall_clock_ns() - engine::steady_ns()) / engine::ns_per_ms;
  std::vector<ParkedEntity> parked;
  const auto add = [&](std::string_view id, const engine::FailureBudget::Parked& entity) {
    parked.push_back({std::string(id), epoch_ms + entity.since_ms, entity.failures, entity.reason});
    return parked.size() < limit;
  };
  lane.find_memory(type)->failures.list_parked("", add);
  for (std::uint32_t index = 0; index < placement.shard_count(); ++index) {
    const engine::Shard* shard = lane.find_shard(type, ShardId{index});
    if (shard == nullptr) continue;
    for (const auto& [id, entity] : shard->guard().parked())
      parked.push_back({id, entity.unix_ms, entity.crashes, entity.reason});
    for (const auto& [id, entity] : shard->unrecovered().all()) {
      if (!shard->guard().is_parked(id)) add(id, entity);
    }
    if (shard->guard().configured() == nullptr) continue;
    for (const std::string& id : *shard->guard().configured()) {
      if (placement.home(to_bytes(id)) == shard->id() && !shard->guard().parked().contains(id))
        parked.push_back({id, 0, 0, std::string(engine::why_parked_by_configuration)});
    }
  }
  return parked;
}

void list_parked(const HostParts& host, const std::string& name, std::size_t limit,
                 Callback<std::vector<ParkedEntity>> done) {
  const auto open = host.shards.find_open(name);
  if (!open) return done(open.error());
  if (const auto runs = host.shards.check_runs(name); !runs) return done(runs.error());
  host.lanes.gather<ParkedEntity>(
      [type = open.value(), limit](engine::Lane& lane) {
        return read_parked(lane, type->number, *type->placement, limit);
      },
      [limit, done = std::move(done)](std::vector<ParkedEntity> all) {
        std::ranges::sort(all, {}, &ParkedEntity::id);
        all.resize(std::min(all.size(), limit));
        done(std::move(all));
      });
}

// Logs that the entity is parked since `unix_ms`, or with 0 that it is not, and waits for the commit.
void store_parking(engine::Lane& lane, const engine::Shard* home, const std::string& id, std::int64_t unix_ms,
                   const Callback<void>& done) {
  if (home == nullptr || !home->is_durable()) return done(success());
  home->journal()->annotate({journal::AnnotationKind::parked, id, static_cast<std::uint64_t>(unix_ms)});
  engine::await_commit(lane.core().ctx, lane.core().outflow, *home, done);
}

Result<void> check_open(const engine::Lane& lane, const engine::Shard* home) {
  if (home == nullptr || home->is_closing())
    return error(ErrorCode::unavailable, "the entity's shard is not open: try again");
  return home->is_durable() ? engine::check_log(*home->journal(), lane.core().outflow)
                            : Result<void>(success());
}

void park_entity(const HostParts& host, const management::EntityPath& entity, const Acknowledge& respond) {
  const Callback<void> done = respond.acknowledge();
  host.on_entity(entity, done, [id = entity.id, done](engine::Lane& lane, engine::Shard* home) {
    const std::int64_t unix_ms = engine::wall_clock_ns() / engine::ns_per_ms;
    Result<void> parked = check_open(lane, home);
    if (parked) parked = home->park(id, unix_ms);
    parked ? store_parking(lane, home, id, unix_ms, done) : done(parked);
  });
}

// Fails with `not_found` if the entity is not parked, and with `refused` if the entity could not be recovered
// from its log and a retry would not help, or if the configuration parks it.
Result<void> unpark_on(engine::Lane& lane, const engine::Shard* home, const engine::OpenType& type,
                       const std::string& id) {
  if (home != nullptr && home->guard().is_configured(id))
    return error(ErrorCode::refused, std::string(engine::why_parked_by_configuration));
  if (home != nullptr && home->guard().is_parked(id)) {
    home->guard().unpark(id);
    lane.options().crashes->change([&](engine::CrashList& crashes) { crashes.unpark(type.number, id); });
    lane.find_memory(type.number)->unpark(id);
    return success();
  }
  if (home != nullptr && home->unrecovered().all().contains(id))
    return error(ErrorCode::refused, home->unrecovered().all().at(id).reason);
  if (lane.find_memory(type.number)->unpark(id)) return success();
  return error(ErrorCode::not_found,
               "the entity of type {} is not parked: `shoal entity parked` lists the parked ones", type.name);
}

void unpark_entity(const HostParts& host, const management::EntityPath& entity, const Acknowledge& respond) {
  const auto found = host.shards.locate(entity);
  if (!found) return respond.fail(found.error());
  const Callback<void> done = respond.acknowledge();
  host.lanes.on_shard(
      *found.value().type, found.value().shard, done,
      [type = found.value().type, id = entity.id, done](engine::Lane& lane, const engine::Shard* home) {
        const bool is_logged = home != nullptr && home->is_durable() &&
                               home->journal()->annotations().value(journal::AnnotationKind::parked, id) > 0;
        Result<void> unparked = is_logged ? check_open(lane, home) : Result<void>(success());
        if (unparked) unparked = unpark_on(lane, home, *type, id);
        if (!unparked || !is_logged) return done(unparked);
        store_parking(lane, home, id, 0, done);
      });
}

Result<management::ResumedType> resume_type(const HostParts& host, engine::CrashBoard& board,
                                            const management::ResumeType& request) {
  using Resume = engine::CircuitBreaker::Resume;
  const auto known = host.types.known(request.type);
  if (!known) return host.shards.why_not_open(request.type);
  const engine::TypeNumber type = known->type->number;
  board.change([type](engine::CrashList& crashes) { crashes.resume(type); });
  const Resume how = request.keep_rejecting ? Resume::keep_rejecting : Resume::armed;
  host.lanes.on_each_lane([type, how](engine::Lane& lane) {
    lane.for_each_shard(type, [how](const engine::Shard& shard) { shard.breaker().resume(how); });
  });
  spdlog::info("type {} is resumed: its circuit breakers are closed, and its crashes no longer suspend it",
               request.type);
  return management::ResumedType{request.type};
}

}  // namespace

void add_parking(HostParts& host) {
  add_parked_route(host.routes, std::bind_front(list_parked, std::cref(host)));
  host.routes.add(management::endpoints::park_entity, std::bind_front(park_entity, std::cref(host)));
  host.routes.add(management::endpoints::unpark_entity, std::bind_front(unpark_entity, std::cref(host)));
}

void add_resume(HostParts& host, engine::CrashBoard& crashes) {
  host.routes.begin_section(management::Section::types);
  host.routes.add(management::endpoints::resume_type,
                  std::bind_front(resume_type, std::cref(host), std::ref(crashes)));
}

}  // namespace shoal::control
