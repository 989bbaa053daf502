#include "host/engine/shard_log/changed_ids.hpp"

#include <algorithm>
#include <utility>
#include <variant>

#include "host/engine/messages/entity_ref.hpp"
#include "host/engine/shard_tables/row_keys.hpp"

namespace shoal::engine {

void append_listed_id(std::string_view id, std::string& list) {
  append_big_endian(static_cast<std::uint16_t>(id.size()), list);
  list.append(id);
}

std::string_view next_listed_id(std::string_view list, std::size_t& at) {
  const std::string_view id =
      list.substr(at + sizeof(std::uint16_t), read_big_endian<std::uint16_t>(list.substr(at)));
  at += sizeof(std::uint16_t) + id.size();
  return id;
}

void ChangedIds::resume(journal::Sequence through) {
  resumed_ = through;
  covered_ = std::max(covered_, through);
  if (through.value == 0) lose();
}

void ChangedIds::read(journal::Sequence sequence) {
  if (sequence.value > covered_.value + 1) lose();
  covered_ = std::max(covered_, sequence);
}

// A snapshot may have been converted by a module replacement that the indexes have not seen.
void ChangedIds::replay(const journal::Record& record) {
  if (record.header.sequence <= resumed_) return;
  if (const auto* snapshot = std::get_if<journal::Snapshot>(&record.body)) add(snapshot->state.entity);
  apply(record.body);
}

void ChangedIds::apply(const journal::RecordBody& body) {
  for (const std::string_view id : journal::erased_by(body)) add(id);
  if (const auto* turn = std::get_if<journal::TurnRecord>(&body)) {
    if (!turn->events.empty()) add(turn->entity);
  } else if (const auto* states = std::get_if<journal::States>(&body)) {
    for (const journal::StoredState& state : states->entities) add(state.entity);
  }
}

void ChangedIds::add(std::string_view id) {
  if (is_lost_) return;
  const std::uint64_t hash = hash_of(id);
  const auto is_same = [&](std::size_t at) { return next_listed_id(list_, at) == id; };
  if (offsets_.find(hash, is_same) != HashIndex<std::uint32_t>::no_value) return;
  if (list_.size() >= bytes_max_) return lose();
  offsets_.insert(hash, static_cast<std::uint32_t>(list_.size()));
  append_listed_id(id, list_);
}

std::string ChangedIds::take() {
  offsets_ = {};
  return std::exchange(list_, {});
}

void ChangedIds::lose() {
  restart();
  is_lost_ = true;
}

void ChangedIds::restart() {
  take();
  ++resets_;
  is_lost_ = false;
}

}  // namespace shoal::engine
