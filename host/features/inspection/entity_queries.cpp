#include "host/features/inspection/entity_queries.hpp"

#include <fmt/core.h>

#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string_view>
#include <utility>

#include "host/api/body_codec.hpp"
#include "host/engine/group/store_failure.hpp"
#include "host/engine/inputs/inspection.hpp"
#include "host/engine/lane.hpp"
#include "host/features/inspection/lane/entity_details.hpp"
#include "host/features/inspection/routes/inspection_routes.hpp"
#include "journal/hex.hpp"
#include "shoal/base/numbers.hpp"

namespace shoal::control {

namespace {

// What a lane knows about the entities of one shard.
struct ShardListing {
  std::vector<std::string> ids;             // an id may occur twice
  std::optional<journal::LogShard> stored;  // set if the state store may have more
  std::set<std::string> erased;             // ids that the state store has yet to delete
};

Error control_queue_full() { return error(ErrorCode::overloaded, "the control queue is full: try again"); }

std::vector<ShardListing> list_in_memory(engine::Lane& lane, journal::TypeNumber type, std::size_t limit) {
  std::vector<ShardListing> listings;
  std::size_t active = 0;
  std::size_t inactive = 0;
  lane.for_each_shard(type, [&](engine::Shard& shard) {
    ShardListing& listing = listings.emplace_back();
    shard.list(limit - active, listing.ids);
    active += listing.ids.size();
    if (!shard.is_durable() || !shard.is_open()) return;
    for (std::string& id : shard.states().ledger().ids(limit - inactive)) {
      listing.ids.push_back(std::move(id));
      ++inactive;
    }
    if (!shard.states().is_store_open()) return;
    const engine::StoredStates& ledger = shard.states().ledger();
    ledger.for_each([&listing](const journal::StoredState& state) {
      if (state.revision == 0) listing.erased.emplace(state.entity);
    });
    // Until its first write, an outdated store still has erased entities. Memory then has all the others.
    const bool has_all = ledger.knows_ids() && ledger.stored_count() == ledger.size() - listing.erased.size();
    if (!has_all) listing.stored = shard.journal()->log_shard();
  });
  return listings;
}

Result<void> add_stored_ids(journal::StateStore& store, const ShardListing& listing, std::size_t limit,
                            std::set<std::string>& ids) {
  const std::unique_ptr<journal::StoreWalk> walk = store.walk(*listing.stored);
  while (ids.size() < limit) {
    SHOAL_TRY(state, walk->next());
    if (!state) break;
    if (!listing.erased.contains(state->entity)) ids.insert(std::move(state->entity));
  }
  return success();
}

Result<std::vector<std::string>> merge_listings(const std::vector<ShardListing>& listings,
                                                const HostParts& host, std::size_t limit) {
  std::set<std::string> ids;
  for (const ShardListing& listing : listings) {
    for (const std::string& id : listing.ids) {
      if (ids.size() < limit) ids.insert(id);
    }
  }
  for (const ShardListing& listing : listings) {
    if (!listing.stored || ids.size() >= limit) continue;
    const Result<void> added = add_stored_ids(*host.store, listing, limit, ids);
    if (!added) return engine::report_store_failure(host.lanes, *listing.stored, added.error());
  }
  return std::vector<std::string>(ids.begin(), ids.end());
}

const journal::ReadState* unless_erased(const journal::ReadState* stored) {
  return stored != nullptr && stored->revision > 0 ? stored : nullptr;
}

// [control]
void answer_from_store(const HostParts& host, journal::LogShard shard, engine::Lane& lane,
                       const StateQuery& query) {
  const std::string_view id = query.id;
  auto states = host.store->read(shard, std::span(&id, 1));
  if (!states) return query.fail(engine::report_store_failure(host.lanes, shard, states.error()));
  lane.put([query, shard, state = std::move(states.value().front())](engine::Lane& owner) {
    if (owner.step() != engine::LaneStep::runs) return query.fail(engine::shutting_down());
    query.answer(owner, owner.find_shard(shard.type, shard.shard), unless_erased(state ? &*state : nullptr));
  });
}

std::string hex_of(std::string_view key) {
  return journal::hex({reinterpret_cast<const std::uint8_t*>(key.data()), key.size()});
}

Result<std::string> key_of(std::string_view hex) {
  std::string key;
  for (; !hex.empty(); hex.remove_prefix(2)) {
    const auto byte = parse_number<std::uint8_t>(hex.substr(0, 2), 16);
    if (hex.size() < 2 || !byte)
      return error(ErrorCode::refused, "`from` is not a key in hexadecimal: pass `next` of the last page");
    key.push_back(static_cast<char>(*byte));
  }
  return key;
}

std::string json_of(const engine::RowPage::Item& row) {
  if (!row.json.empty()) {
    if (auto json = management::to_json(row.json, SHOAL_CODEC_JSON)) return std::move(json).value();
  }
  return fmt::format(R"({{"stored_key":"{}","value_bytes":{}}})", hex_of(row.key), row.value_bytes);
}

void list_ids(const HostParts& host, const std::string& type, std::size_t limit,
              management::Callback<std::vector<std::string>> done) {
  const auto open = host.shards.find_open(type);
  if (!open) return done(open.error());
  if (const auto runs = host.shards.check_runs(type); !runs) return done(runs.error());
  host.lanes.gather<ShardListing>([number = open.value()->number,
                                   limit](engine::Lane& lane) { return list_in_memory(lane, number, limit); },
                                  [&host, limit, done = std::move(done)](std::vector<ShardListing> listings) {
                                    const auto merge = [&host, limit, done, listings = std::move(listings)] {
                                      done(merge_listings(listings, host, limit));
                                    };
                                    if (host.store == nullptr) return merge();
                                    if (!host.control.put(merge)) done(control_queue_full());
                                  });
}

void show_state(const HostParts& host, const management::EntityPath& entity,
                const management::Callback<management::EntityState>& done) {
  const auto show = [id = entity.id, done](engine::Lane& lane, engine::Shard* shard,
                                           const journal::ReadState* stored) {
    engine::show_entity(lane.core().ctx, lane.core().outflow, shard, id, done, stored);
  };
  host.on_entity(
      entity, done,
      [&host, query = StateQuery{entity.id, done, show}](engine::Lane& lane, engine::Shard* shard) {
        with_stored_state(host, lane, shard, query);
      });
}

// The control thread checks the module's JSON, so that the lane does not spend time on that.
void show_rows(const HostParts& host, const management::RowsRequest& request,
               const management::Responder<management::RowsPage>& respond) {
  const auto found = host.shards.locate(request);
  if (!found) return respond.fail(found.error());
  const Result<std::string> from = key_of(request.from);
  if (!from) return respond.fail(from.error());
  const auto take = [&host, request, done = respond.callback()](Result<engine::RowPage> rows) {
    if (!rows) return done(rows.error());
    const bool is_queued = host.control.put([request, done, page = std::move(rows).value()] {
      management::RowsPage shown{request.type, request.id, {}, hex_of(page.next)};
      for (const engine::RowPage::Item& row : page.rows) shown.rows.push_back(json_of(row));
      done(std::move(shown));
    });
    if (!is_queued) done(control_queue_full());
  };
  const engine::RowQuery query{request.id, from.value(), request.limit};
  host.lanes.on_shard(*found.value().type, found.value().shard, take,
                      [query, take](engine::Lane& lane, engine::Shard* shard) {
                        engine::list_rows(lane.core().ctx, lane.core().outflow, shard, query, take);
                      });
}

void watch(const HostParts& host, const management::TurnsQuery& query,
           const management::Callback<management::CapturedTurns>& done) {
  host.on_entity(
      query, done,
      [query, name = host.config.get()->node.name, done](engine::Lane& lane, const engine::Shard* shard) {
        if (shard == nullptr)
          return done(error(ErrorCode::unavailable, "the entity's shard is not open: try again"));
        engine::LaneContext& ctx = lane.core().ctx;
        auto turns = ctx.shared_state.watches.poll(shard->type(), shard->id(), query.id, query.cursor,
                                                   ctx.steady_ns());
        if (turns) turns.value().host = name;
        done(std::move(turns));
      });
}

}  // namespace

void with_stored_state(const HostParts& host, engine::Lane& lane, engine::Shard* shard, StateQuery query) {
  if (shard == nullptr || !shard->is_durable() || !shard->is_inactive(query.id))
    return query.answer(lane, shard, nullptr);
  const engine::StoredStates& states = shard->states().ledger();
  if (!states.is_in_store(query.id, engine::hash_of(query.id)))
    return query.answer(lane, shard, unless_erased(states.find(query.id).get()));
  const bool is_queued = host.control.put([&host, &lane, query, log_shard = shard->journal()->log_shard()] {
    answer_from_store(host, log_shard, lane, query);
  });
  if (!is_queued) query.fail(control_queue_full());
}

void add_entity_queries(HostParts& host) {
  add_entity_routes(host.routes, std::bind_front(list_ids, std::cref(host)),
                    std::bind_front(show_state, std::cref(host)));
  host.routes.add(management::endpoints::list_rows, std::bind_front(show_rows, std::cref(host)));
}

void add_entity_watch(HostParts& host) {
  add_turns_route(host.routes, std::bind_front(watch, std::cref(host)));
}

}  // namespace shoal::control
