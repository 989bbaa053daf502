#include "host/engine/replicas/replica_follower.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <iterator>
#include <memory>
#include <utility>

namespace shoal::engine {

std::optional<std::int64_t> ReplicaFollower::next_due_ns() const {
  std::optional<std::int64_t> due_ns;
  for (const FollowedShard& shard : shards_) {
    if (!shard.is_pulling) due_ns = std::min(shard.due_ns, due_ns.value_or(INT64_MAX));
  }
  return due_ns;
}

std::optional<Pull> ReplicaFollower::take_pull(ShardId shard, std::int64_t now_ns) {
  FollowedShard& followed = shards_[shard.value];
  if (followed.is_pulling || now_ns < followed.due_ns) return std::nullopt;
  followed.is_pulling = true;
  followed.due_ns = now_ns + pull_interval_ns;
  return followed.pull;
}

void ReplicaFollower::on_answer(ShardId shard, std::string_view body, std::int64_t now_ns) {
  FollowedShard& followed = shards_[shard.value];
  std::optional<PullAnswer> answer;
  if (!body.empty()) {
    answer = decode_pull_answer(body);
    if (!answer)
      return on_failure(shard, "its answer cannot be decoded: run compatible versions on all hosts", now_ns);
  }
  if (answer && awaited_shards_ > 0) return on_first_answer(shard, now_ns);
  if (answer && (answer->starts_scan || followed.pull.cursor.scanned)) {
    if (answer->starts_scan) followed.scan = {};
    followed.scan_bytes = answer->starts_scan ? 0 : followed.scan_bytes;
    for (const FeedChange& change : answer->changes)
      followed.scan_bytes += change.id.size() + change.json.size();
    if (followed.scan_bytes > scan_bytes_max_) {
      followed.scan = {};
      followed.pull.cursor = {};
      return on_failure(
          shard, "it is larger than this host's replica_size_max for the whole type: raise that key", now_ns);
    }
    apply(shard, *answer, followed.scan);
    if (!answer->cursor.scanned) end_scan(shard);
    followed.due_ns = now_ns;
  } else if (answer) {
    std::vector<ReplicaTable::Update> updates;
    apply(shard, *answer, updates);
    table_ = table_.with(std::move(updates));
  }
  if (answer) followed.pull.cursor = std::move(answer->cursor);
  followed.is_pulling = false;
  if (followed.pull.cursor.scanned) return;  // the table changes only when the scan ends
  followed.answered_ns = now_ns;
  followed.obstacle.clear();
}

// A shard answers once its backlog has reached its entities, which may be in any shard. So the first answers
// are dropped, and the scans begin when all have arrived.
void ReplicaFollower::on_first_answer(ShardId shard, std::int64_t now_ns) {
  shards_[shard.value].obstacle.clear();
  if (--awaited_shards_ > 0) return;
  for (FollowedShard& followed : shards_) {
    followed.is_pulling = false;
    followed.due_ns = now_ns;
  }
}

void ReplicaFollower::on_failure(ShardId shard, std::string why, std::int64_t now_ns) {
  FollowedShard& followed = shards_[shard.value];
  followed.is_pulling = false;
  followed.due_ns = now_ns + retry_interval_ns;
  followed.obstacle = std::move(why);
}

// An unreadable entity is given the state that this host already has, if any.
void ReplicaFollower::apply(ShardId shard, const PullAnswer& answer,
                            std::vector<ReplicaTable::Update>& updates) const {
  for (const FeedChange& change : answer.changes) {
    std::string_view json = change.json;
    if (change.state == FeedState::unreadable) {
      const ReplicaEntry* known = table_.find(change.id);
      if (known == nullptr) continue;
      json = known->json;
    }
    updates.push_back(
        {std::make_shared<const ReplicaEntry>(change.id, json, shard), change.state == FeedState::erased});
  }
}

// The shard's entities that the scan lacks have been erased.
void ReplicaFollower::end_scan(ShardId shard) {
  FollowedShard& followed = shards_[shard.value];
  std::vector<ReplicaTable::Update> updates = std::exchange(followed.scan, {});
  if (std::exchange(followed.pull.has_replica, true)) {
    const auto id_of = [](const ReplicaTable::Update& update) { return std::string_view(update.entry->id); };
    std::vector<ReplicaTable::Update> erased;
    table_.for_each([&](const SharedEntry& entry) {
      if (entry->shard == shard &&
          !std::ranges::binary_search(updates, std::string_view(entry->id), {}, id_of))
        erased.push_back({entry, true});
    });
    std::ranges::move(erased, std::back_inserter(updates));
  } else {
    ++scanned_shards_;
  }
  table_ = table_.with(std::move(updates));
}

ReplicaProgress ReplicaFollower::progress() const {
  ReplicaProgress progress;
  if (is_complete())
    progress.answered_ns = std::ranges::min_element(shards_, {}, &FollowedShard::answered_ns)->answered_ns;
  for (std::size_t shard = 0; shard < shards_.size() && progress.obstacle.empty(); ++shard) {
    if (!shards_[shard].obstacle.empty())
      progress.obstacle = fmt::format("shard {}: {}", shard, shards_[shard].obstacle);
  }
  return progress;
}

}  // namespace shoal::engine
