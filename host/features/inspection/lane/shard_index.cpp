#include "host/features/inspection/lane/shard_index.hpp"

#include <utility>

#include <fmt/core.h>

#include "host/api/json_text.hpp"
#include "host/engine/shard_tables/row_keys.hpp"
#include "host/features/inspection/lane/entity_scan.hpp"
#include "host/features/inspection/lane/index_range.hpp"
#include "host/modules/state_fields.hpp"

namespace shoal::engine {

namespace {

// An entity that changes all the time is written at most this often.
constexpr std::int64_t index_cycle_ns = 1'000 * ns_per_ms;
constexpr std::size_t built_id_bytes_per_cycle = 64 * 1024;
constexpr std::size_t index_write_bytes = 1024 * 1024;
constexpr std::size_t index_row_bytes_beside = 48;

// The label also covers the module's settings. The result is never 0.
std::uint64_t index_definition(const modules::EntityType& type, const TypePolicy& policy) {
  std::string text =
      fmt::format("{} {} {}", type.build, type.generation ? type.generation->label() : "", policy.definition);
  for (const std::string& field : policy.indexes) append_listed_id(field, text);
  return hash_of(text) | 1;
}

}  // namespace

bool ShardIndex::follow(Shard& shard, const TypePolicy& policy) {
  const Generations& generations = shard.generations();
  if (!shard.is_open() || shard.is_closing() || !shard.states().is_store_open()) return false;
  ShardJournal& journal = *shard.journal();
  if (ownership_ != journal.ownership()) {
    *this = {};
    ownership_ = journal.ownership();
    mark_ = shard.states().index_mark();  // `replacements_` stays 0, since one may have followed the opening
  }
  ChangedIds& changed = *journal.changed_ids();
  // An index that is not maintained would keep the values of erased entities.
  const bool is_replaced = generations.are_two() && !generations.is_standby();
  if (is_replaced || (is_abandoned() && attempt_ == generations.attempt())) {
    changed.lose();
    shard.states().drop_index();
    return false;
  }
  if (changed.is_lost() || attempt_ != generations.attempt()) {
    const std::uint64_t definition = index_definition(generations.old_type(), policy);
    if (changed.is_lost() || is_abandoned() || definition != mark_.definition ||
        replacements_ != generations.replacements()) {
      *this = {};
      ownership_ = journal.ownership();
      replacements_ = generations.replacements();
      mark_.definition = definition;
      built_.emplace();
      changed.restart();
      shard.states().drop_index();
    }
    attempt_ = generations.attempt();
  }
  if (!shard.states().is_writing_index() && rows_.empty()) written_ = next_;
  if (!is_in_cycle_ && written_ == ids_.size()) {
    std::string().swap(ids_);
    written_ = next_ = 0;
  }
  return true;
}

bool ShardIndex::is_behind(const Shard& shard) const {
  return ids_.size() - written_ + shard.journal()->changed_ids()->list().size() > stale_bytes_max;
}

std::optional<std::string> ShardIndex::stale_ids(const Shard& shard) const {
  if (is_building() || is_behind(shard)) return std::nullopt;
  std::string ids = ids_.substr(written_) + shard.journal()->changed_ids()->list();
  for (const std::string& id : unsettled_) append_listed_id(id, ids);
  return ids;
}

bool ShardIndex::has_work(const Shard& shard) const {
  return is_building() || !ids_.empty() || is_in_cycle_ || !shard.journal()->changed_ids()->list().empty() ||
         mark_.through.value != shard.journal()->appended();
}

// Only one write is in flight, so a read of an entity's former values sees all earlier writes.
ScanStep ShardIndex::step(LaneContext& ctx, Shard& shard, const TypePolicy& policy) {
  if (shard.states().is_writing_index()) return ScanStep::ended;
  if (!is_in_cycle_) return begin_cycle(ctx, shard);
  if (next_ == ids_.size() || row_bytes_ >= index_write_bytes) {
    submit(shard);
    return ScanStep::ended;
  }
  std::size_t after = next_;
  const std::string_view id = next_listed_id(ids_, after);
  const EntityReader::Position at{journal::tag_of(id), std::string(id)};
  std::optional<EntityReader::Line> line;
  if (const ScanStep read = reader_.read(shard, ctx.turn, at, line); read != ScanStep::ended) return read;
  update(shard, policy, at, line);
  next_ = after;
  return ScanStep::worked;
}

ScanStep ShardIndex::begin_cycle(LaneContext& ctx, Shard& shard) {
  ChangedIds& changed = *shard.journal()->changed_ids();
  if (is_building() && built_bytes_ < built_id_bytes_per_cycle) {
    std::vector<std::string> ids;
    const Result<bool> is_end = next_ids(shard, ctx, *built_, ids);
    if (!is_end) return ScanStep::ended;
    for (const std::string& id : ids) {
      changed.add(id);
      built_bytes_ += sizeof(std::uint16_t) + id.size();
    }
    if (is_end.value()) built_.reset();
    return ScanStep::worked;
  }
  if (!is_building() && ctx.turn.steady_now_ns() < next_cycle_ns_) return ScanStep::ended;
  if (!is_building()) next_cycle_ns_ = ctx.turn.steady_now_ns() + index_cycle_ns;
  for (const std::string& id : std::exchange(unsettled_, {})) changed.add(id);
  ids_ = changed.take();
  mark_.through = journal::Sequence{shard.journal()->appended()};
  built_bytes_ = 0;
  is_in_cycle_ = true;
  return ScanStep::worked;
}

// An entity's row in the table `indexed_values` has the values of its entries, as an id list.
void ShardIndex::update(Shard& shard, const TypePolicy& policy, const EntityReader::Position& at,
                        std::optional<EntityReader::Line>& line) {
  // An entity on the fallback of a replacement returns to the current version without a log record.
  const Entity* entity =
      shard.generations().are_two() ? shard.entities().find(at.id, hash_of(at.id)) : nullptr;
  if (line && (!check_description(*line) || (entity && entity->side() != shard.generations().old_side()))) {
    unsettled_.insert(at.id);
    line.reset();
  }
  std::string key = stored_key(RowTable::indexed_values, at.id, {});
  const std::string before = shard.journal()->store().row(key).value_or("");
  std::string values;
  std::size_t offset = 0;
  for (const std::string& field : policy.indexes) {
    const std::string_view former = offset < before.size() ? next_listed_id(before, offset) : "";
    const auto kind = modules::declared_kind(shard.generations().old_type(), field);
    const std::string value =
        line ? management::sort_key(management::value_key(management::find_json(line->text, field), kind))
             : "";
    if (line) append_listed_id(value, values);
    if (value == former) continue;
    if (!former.empty()) put(index_entry_key(field, former, at));
    if (line) put(index_entry_key(field, value, at), "");
  }
  if (values != before) put(std::move(key), line ? std::optional(std::move(values)) : std::nullopt);
}

void ShardIndex::put(std::string key, std::optional<std::string> value) {
  row_bytes_ += index_row_bytes_beside + key.size() + (value ? value->size() : 0);
  rows_.push_back({std::move(key), std::move(value)});
}

// A restart finds only the changed entities again, so the mark advances only when no others are missing.
void ShardIndex::submit(Shard& shard) {
  is_in_cycle_ = next_ < ids_.size();
  const bool is_complete = !is_in_cycle_ && !is_building() && unsettled_.empty();
  const journal::Sequence former =
      unsettled_.empty() ? shard.states().index_mark().through : journal::Sequence{};
  shard.states().write_index(std::exchange(rows_, {}),
                             {mark_.definition, is_complete ? mark_.through : former});
  row_bytes_ = 0;
  shard.write_states();
}

}  // namespace shoal::engine
