// Reads one entity's records from its shard's log, on the host that runs the shard.

#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "host/config/type_settings.hpp"
#include "host/engine/inputs/inspection.hpp"
#include "host/engine/lane.hpp"
#include "host/features/inspection/entity_queries.hpp"
#include "host/features/inspection/journal_text.hpp"
#include "host/features/inspection/routes/inspection_routes.hpp"
#include "host/modules/handshake.hpp"
#include "shoal/base/assert.hpp"
#include "shoal/event_number.hpp"

namespace shoal::control {

namespace {

// The size limit of one reply. A single larger log record is still returned.
constexpr std::size_t history_bytes_max = 1024 * 1024;

using Found = journal::EntityRecords::Found;

// A page of an entity's history that has not been formatted yet.
struct Page {
  std::string id;
  RecordNames names;
  Found found;
};

RecordNames names_of(const config::Config& config, const modules::Behaviour& behaviour) {
  RecordNames names;
  for (const config::Source& source : config.sources) {
    for (const std::string& topic : source.topics)
      names.topics[journal::source_number(topic, source.offsets_name)] = topic;
  }
  for (std::uint32_t index = 0; index < behaviour.event_count(); ++index) {
    const char* name = behaviour.event(index).name;
    names.events[event_number(name)] = name;
  }
  return names;
}

std::vector<std::string> texts_of(const Page& page) {
  std::vector<std::string> texts;
  journal::RecordDecoder decoder;
  for (const std::string& bytes : page.found.records) {
    const auto record = decoder.decode(bytes);
    SHOAL_ASSERT(record.has_value());  // the record was decoded successfully before
    texts.push_back(line_of(json_of_history(*record.value(), page.id, page.names)));
  }
  return texts;
}

// Fails with `not_found` if the log has no record of the entity, with `refused` if the type is not durable,
// and like engine::read_history.
void show_history(const HostParts& host, const management::EntityPath& entity,
                  const management::HistoryQuery& query,
                  const management::Callback<management::EntityHistory>& done) {
  const auto located = host.shards.locate(entity);
  if (!located) return done(located.error());
  const engine::OpenType& type = *located.value().type;
  const std::string& name = type.name;
  if (type.durability == engine::Durability::none) {
    return done(error(ErrorCode::refused,
                      "type {} has no history: its durability is none, set types.{}.durability", name, name));
  }
  const auto rollout = type.rollout->current();
  if (rollout->newest() == nullptr)
    return done(error(ErrorCode::not_found, "type {} is unloaded: load a module that provides it", name));
  journal::EntityRecords::Wanted wanted{entity.id, journal::Sequence(query.from), query.limit,
                                        history_bytes_max};
  auto page =
      std::make_shared<Page>(Page{entity.id, names_of(*host.config.get(), rollout->newest()->behaviour), {}});
  const bool wants_all = query.from <= 1;
  const auto take = [page, wants_all, name, done](Result<Found> found) {
    if (!found) return done(found.error());
    page->found = std::move(found).value();
    if (wants_all && page->found.records.empty()) {
      return done(error(ErrorCode::not_found, "the log has no records of this entity of type {}", name));
    }
    management::EntityHistory history;
    history.records = [page] { return texts_of(*page); };
    if (page->found.next) history.next = page->found.next->value;
    done(std::move(history));
  };
  host.lanes.on_shard(type, located.value().shard, take,
                      [wanted, take](engine::Lane& lane, const engine::Shard* shard) {
                        engine::read_history(lane.core().ctx, shard, wanted, take);
                      });
}

}  // namespace

void add_entity_history(HostParts& host) {
  add_history_route(host.routes, std::bind_front(show_history, std::cref(host)));
}

}  // namespace shoal::control
