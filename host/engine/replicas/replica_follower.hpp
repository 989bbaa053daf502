#pragma once
// ReplicaFollower is the pulling side of replication for one type. It says when to pull from which shard, and
// builds the replica from the answers. Each shard has at most one pull outstanding. [lane]

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "host/engine/replicas/pull_wire.hpp"
#include "host/engine/replicas/replica_board.hpp"

namespace shoal::engine {

class ReplicaFollower {
 public:
  // The minimum time between two pulls from a shard that is up to date, so that a busy entity is sent once.
  static constexpr std::int64_t pull_interval_ns = 5'000'000;
  static constexpr std::int64_t retry_interval_ns = 50'000'000;

  // A scan that exceeds `scan_bytes_max` is refused.
  ReplicaFollower(std::uint32_t shard_count, std::size_t scan_bytes_max)
      : shards_(shard_count),
        scan_bytes_max_(scan_bytes_max),
        awaited_shards_(shard_count > 1 ? shard_count : 0) {}
  void set_scan_bytes_max(std::size_t bytes) { scan_bytes_max_ = bytes; }

  // When the next pull is due, or nullopt while all shards have one outstanding.
  std::optional<std::int64_t> next_due_ns() const;
  // Returns the shard's pull if it is due. `on_answer` or `on_failure` must follow.
  std::optional<Pull> take_pull(ShardId shard, std::int64_t now_ns);
  // An empty body means that nothing has changed.
  void on_answer(ShardId shard, std::string_view body, std::int64_t now_ns);
  void on_failure(ShardId shard, std::string why, std::int64_t now_ns);

  std::uint32_t shard_count() const { return static_cast<std::uint32_t>(shards_.size()); }
  // Whether every shard has been scanned once.
  bool is_complete() const { return scanned_shards_ == shards_.size(); }
  const ReplicaTable& table() const { return table_; }
  ReplicaProgress progress() const;

 private:
  struct FollowedShard {
    Pull pull;
    bool is_pulling = false;
    std::int64_t due_ns = 0;
    std::int64_t answered_ns = 0;
    std::string obstacle;
    // The entities of the scan in progress, ordered by id. They replace the shard's entities all at once.
    std::vector<ReplicaTable::Update> scan;
    std::size_t scan_bytes = 0;
  };

  void apply(ShardId shard, const PullAnswer& answer, std::vector<ReplicaTable::Update>& updates) const;
  void on_first_answer(ShardId shard, std::int64_t now_ns);
  void end_scan(ShardId shard);

  std::vector<FollowedShard> shards_;
  std::size_t scan_bytes_max_;
  std::size_t awaited_shards_;  // the shards that have not answered yet, and may still forward records
  std::size_t scanned_shards_ = 0;
  ReplicaTable table_;
};

}  // namespace shoal::engine
