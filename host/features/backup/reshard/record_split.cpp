#include "host/features/backup/reshard/record_split.hpp"

#include <algorithm>
#include <map>
#include <variant>
#include <vector>

#include "host/features/backup/reshard/shard_ledgers.hpp"

namespace shoal::backup {
namespace {

// The lists of a record that name entities.
template <template <class> class List>
struct Items {
  List<journal::StoredState> states{};
  List<journal::Reminder> reminders{};
  List<journal::ChangeTime> times{};
  List<std::string_view> ids{};  // those that the record erases, starts or stops
};
template <class Item>
using ItemView = std::span<const Item>;
template <class Item>
using ItemVector = std::vector<Item>;

Items<ItemView> items_of(const journal::RecordBody& body) {
  Items<ItemView> items;
  if (const journal::Effects* effects = effects_of(body))
    items = {.reminders = effects->reminders, .ids = effects->erased};
  if (const auto* states = std::get_if<journal::States>(&body)) items.states = states->entities;
  if (const auto* part = std::get_if<journal::CheckpointPart>(&body)) items.reminders = part->reminders;
  if (const auto* times = std::get_if<journal::ChangeTimes>(&body)) items.times = times->entities;
  if (const auto* started = std::get_if<journal::EntitiesStarted>(&body)) items.ids = started->entities;
  if (const auto* stopped = std::get_if<journal::EntitiesStopped>(&body)) items.ids = stopped->entities;
  return items;
}

// Requires: `items` are some of those in `whole`.
journal::RecordBody record_with(const journal::RecordBody& whole, const Items<ItemVector>& items) {
  if (const journal::Effects* effects = effects_of(whole)) {
    journal::States states{items.states,
                           {effects->now_ms, effects->module_version, {}, {}, items.reminders, {}}};
    states.effects.erased = items.ids;
    return states;
  }
  if (!items.reminders.empty()) return journal::CheckpointPart{{}, {}, items.reminders};
  if (!items.times.empty()) return journal::ChangeTimes{items.times};
  if (std::holds_alternative<journal::EntitiesStarted>(whole)) return journal::EntitiesStarted{items.ids};
  return journal::EntitiesStopped{items.ids};
}

}  // namespace

void for_each_entity(const journal::RecordBody& body, const std::function<void(std::string_view id)>& visit) {
  if (const auto* snapshot = std::get_if<journal::Snapshot>(&body)) return visit(snapshot->state.entity);
  if (const auto* turn = std::get_if<journal::TurnRecord>(&body); turn != nullptr && !turn->events.empty())
    visit(turn->entity);
  const Items<ItemView> items = items_of(body);
  for (const journal::StoredState& state : items.states) visit(state.entity);
  for (const journal::Reminder& reminder : items.reminders) visit(reminder.entity);
  if (std::holds_alternative<journal::EntitiesStarted>(body)) std::ranges::for_each(items.ids, visit);
}

Result<void> split_record(const journal::RecordBody& body, std::int64_t horizon_ms,
                          const std::function<ShardId(std::string_view id)>& home,
                          const std::function<Result<void>(ShardId, const journal::RecordBody&)>& take) {
  if (const auto* snapshot = std::get_if<journal::Snapshot>(&body))
    return take(home(snapshot->state.entity), body);
  const Items<ItemView> items = items_of(body);
  std::map<ShardId, Items<ItemVector>> shares;
  for (const journal::StoredState& state : items.states) shares[home(state.entity)].states.push_back(state);
  for (journal::Reminder reminder : items.reminders) {
    if (reminder.is_expiring_row() && reminder.expires_ms() < horizon_ms)
      reminder = {reminder.entity, reminder.name, journal::row_erased, ""};
    shares[home(reminder.entity)].reminders.push_back(reminder);
  }
  for (const journal::ChangeTime& time : items.times) shares[home(time.entity)].times.push_back(time);
  for (const std::string_view id : items.ids) shares[home(id)].ids.push_back(id);
  if (const auto* turn = std::get_if<journal::TurnRecord>(&body)) {
    const ShardId shard = home(turn->entity);
    journal::TurnRecord own = *turn;
    own.effects = std::get<journal::States>(record_with(body, shares[shard])).effects;
    SHOAL_TRYV(take(shard, own));
    shares.erase(shard);
  }
  for (const auto& [shard, share] : shares) SHOAL_TRYV(take(shard, record_with(body, share)));
  return success();
}

}  // namespace shoal::backup
