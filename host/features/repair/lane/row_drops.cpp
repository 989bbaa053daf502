#include "host/features/repair/lane/row_drops.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "host/engine/outputs/lane_checkpoints.hpp"

namespace shoal::engine {

void RowDrops::for_each_log(TypeNumber type, const std::function<void(ShardJournal&)>& visit) const {
  const LaneType* found = ctx_.shards.find(type);
  if (found == nullptr) return;
  found->for_each_shard([&](const Shard& shard) {
    if (shard.is_durable() && shard.is_open()) visit(*shard.journal());
  });
}

void RowDrops::add(TypeNumber type, const std::string& collection) const {
  for_each_log(type, [&](ShardJournal& journal) {
    if (std::ranges::count(journal.rows().collections(), collection, &Rows::Collection::name) > 0)
      journal.annotations().set({Annotations::Kind::dropping_rows, collection, 1});
  });
}

void RowDrops::resume(TypeNumber type, const std::string& collection, std::uint64_t rollout) {
  for_each_log(type, [&](ShardJournal& journal) {
    if (journal.annotations().value(Annotations::Kind::dropping_rows, collection) > 0)
      drops_.try_emplace({type, journal.log_shard().shard, collection + '\0'},
                         Drop{rollout, journal.ownership()});
  });
}

void RowDrops::cancel(TypeNumber type, const std::string& collection) const {
  for_each_log(type, [&](ShardJournal& journal) {
    journal.annotations().set({Annotations::Kind::dropping_rows, collection, 0});
  });
}

bool RowDrops::step() {
  if (ctx_.is_draining()) return false;
  const auto& [type, number, prefix] = drops_.begin()->first;
  Drop& drop = drops_.begin()->second;
  Shard* shard = ctx_.shards.find(type, number);
  const bool applies = shard != nullptr && shard->is_durable() && shard->is_open() &&
                       !shard->flags().is_leaving && shard->journal()->ownership() == drop.ownership &&
                       ctx_.shards.find(type)->plan.rollout->number() == drop.rollout;
  if (applies && (!shard->may<Work::reset>() || !outflow_.capacity().in_log)) return false;
  if (applies && drop_some(*shard, prefix, drop)) return true;
  // After a failed read, the scan has ended early. The shard is rebuilt, and the work is then resumed.
  if (applies && shard->is_open() && !shard->journal()->store().has_failed())
    shard->journal()->annotations().set(
        {Annotations::Kind::dropping_rows, prefix.substr(0, prefix.size() - 1), 0});
  drops_.erase(drops_.begin());
  return true;
}

// Returns false once it has passed the last entity.
bool RowDrops::drop_some(Shard& shard, const std::string& prefix, Drop& drop) {
  const std::size_t entities_a_step =
      shard.journal()->rows().has_holes() ? 16 : 64;  // each may wait for reads
  std::vector<std::pair<std::uint64_t, std::string>> entities;
  shard.journal()->rows().for_each_entity(drop.hash_min, [&](std::uint64_t hash, std::string_view id) {
    entities.emplace_back(hash, id);
    return entities.size() < entities_a_step;
  });
  ctx_.begin_turns(ctx_.steady_ns());
  std::size_t rows_left = 256;
  for (const auto& [hash, id] : entities) {
    drop.hash_min = hash;
    rows_left -= shard.edits().erase_rows(ctx_.turn, id, prefix, rows_left);
    if (rows_left == 0) break;
  }
  outflow_.release();
  submit_appended(ctx_, CommitWait::caller);
  return rows_left == 0 || entities.size() == entities_a_step;
}

}  // namespace shoal::engine
