#pragma once
// LaneFrontiers keeps, for each type whose shards merge their partitions, what the lane knows of all those
// partitions. It decides which of the lane's own have a backlog, and publishes their frontiers. See
// ../forwarding.md.
//
// One lane owns and uses the object. A TypeFrontiers is valid until the next `follow`.

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <unordered_map>
#include <vector>

#include "host/engine/inputs/record_run.hpp"
#include "host/engine/partitions/partition_frontier.hpp"

namespace shoal::engine {

// A partition of the type, on whichever host it is read.
struct MergedPartition {
  const PartitionPlan* plan = nullptr;
  const SourceOutline* source = nullptr;
  std::uint64_t key = 0;    // its `forward_cause`
  std::uint32_t topic = 0;  // numbers the type's topics in the order of their names
  ShardId shard{};          // the shard that reads it
  bool is_paused = false;   // as far as this host knows
  FrontierBoard::Entry report{};
  SourceReader* reader = nullptr;  // these two are null unless this lane reads it
  LanePartition* own = nullptr;
};

struct TypeFrontiers {
  // Returns null if no source has that partition.
  const MergedPartition* find(std::uint64_t key) const {
    const auto found = indexes.find(key);
    return found == indexes.end() ? nullptr : &partitions[found->second];
  }

  std::vector<MergedPartition> partitions;
  std::unordered_map<std::uint64_t, std::size_t> indexes;
  std::uint64_t definition = 0;  // see TypePolicy
  std::uint32_t topic_count = 0;
  bool keeps_order = false;   // the type's records run in timestamp order
  bool topics_apart = false;  // but only within each topic
  bool forwards = false;      // it has misplaced records, or is bound to
  bool is_merged = false;     // so its shards exchange frontiers, and wait for each other's backlogs
  bool lacks_sources = false;
  bool is_starting = false;  // a source waits for the others
};

class LaneFrontiers {
 public:
  LaneFrontiers(LaneContext& ctx, Outflow& outflow, LaneSources& sources, const RecordRun& records)
      : ctx_(ctx), outflow_(outflow), sources_(sources), records_(records) {}

  // Takes in the changes of the sources and of the board, and publishes what is due. Call it in each round.
  void follow();
  void tick();
  // When `follow` has to be called next, on the steady clock.
  std::optional<std::int64_t> next_due_ns() const {
    return is_deferred_ ? std::optional(due_ns_) : std::nullopt;
  }

  // It has an entry for each durable type.
  const std::map<TypeNumber, TypeFrontiers>& types() const { return types_; }
  // These two functions require that this lane reads the partition.
  Unread unread_of(const MergedPartition& partition) const;
  static bool is_held(const MergedPartition& partition);
  // Returns the limit that the frontier of another shard's partition sets now. Requires: it has one.
  std::int64_t reported_until_ms(const MergedPartition& partition) const;

 private:
  void list_partitions();
  void list_partitions(const LaneType& type, TypeFrontiers& known) const;
  void read_board();
  void find_backlog(const MergedPartition& partition, std::int64_t grace_ns) const;
  void add_frontier(const MergedPartition& partition, bool repeats);
  void publish();

  LaneContext& ctx_;
  Outflow& outflow_;
  LaneSources& sources_;
  const RecordRun& records_;
  std::map<TypeNumber, TypeFrontiers> types_;
  std::uint64_t sources_version_ = 0;
  std::uint64_t board_version_ = 0;
  std::vector<Frontier> outgoing_;
  bool merges_any_ = false;
  bool is_deferred_ = false;          // a frontier may have changed since the last `publish`
  std::int64_t now_ns_ = 0;           // at the last `follow`, if a type is merged
  std::int64_t trusted_from_ms_ = 0;  // see `may_have_records`
  std::int64_t due_ns_ = 0;           // nothing is published before this time
  std::int64_t repeat_round_ = -1;
};

}  // namespace shoal::engine
