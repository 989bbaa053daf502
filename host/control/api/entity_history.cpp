#include "host/control/api/entity_history.hpp"

#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "host/config/type_settings.hpp"
#include "host/control/api/journal_text.hpp"
#include "host/lanes/lane.hpp"
#include "host/modules/handshake.hpp"
#include "shoal/base/assert.hpp"
#include "shoal/event_number.hpp"

namespace shoal::control {

namespace {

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

}  // namespace

void read_history(const config::Config& config, lanes::LaneGroup& lanes, const lanes::OpenType& type,
                  ShardId shard, std::string id, const management::HistoryQuery& query,
                  const management::Callback<management::EntityHistory>& done) {
  const std::string& name = type.name;
  if (type.durability == lanes::Durability::none) {
    return done(error(ErrorCode::refused,
                      "type {} has no history: its durability is none, set types.{}.durability", name, name));
  }
  const auto rollout = type.rollout->current();
  if (rollout->newest() == nullptr)
    return done(error(ErrorCode::not_found, "type {} is unloaded: load a module that provides it", name));
  journal::EntityRecords::Wanted wanted{id, journal::Sequence(query.from), query.limit, history_bytes_max};
  auto page = std::make_shared<Page>(Page{std::move(id), names_of(config, rollout->newest()->behaviour), {}});
  const bool wants_all = query.from <= 1;
  auto take = [page, wants_all, name, done](Result<Found> found) {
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
  lanes.lane(type, shard)
      .put([number = type.number, shard, wanted = std::move(wanted),
            take = std::move(take)](lanes::Lane& lane) { lane.read_history(number, shard, wanted, take); });
}

}  // namespace shoal::control
