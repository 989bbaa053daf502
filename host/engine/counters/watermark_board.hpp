#pragma once
// WatermarkBoard holds the newest committed watermarks that a host knows of each shard in the cluster (see
// ../watermarks.md). Reports may be lost, repeated or reordered, because the board keeps their maximum. It
// also shows what holds back the watermarks of the host's own shards.
//
// The lanes of a host share one board. It has one entry for each shard of a timed type, and no turn takes its
// lock. [any-thread]

#include <atomic>
#include <cstdint>
#include <map>
#include <mutex>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "host/engine/messages/watermark_report.hpp"

namespace shoal::engine {

// The least of the values that limit a shard's input watermark.
struct InputBound {
  enum class Kind : std::uint8_t {
    sources,     // a source of the type has not started, or no topic has a partition
    partitions,  // those that `shard` of the same type reads
    upstream,    // the output watermark of `shard` of `type`
    reset,       // the pipeline is being reset
  };
  Kind kind = Kind::sources;
  std::int64_t time_ms = no_watermark;
  TypeNumber type{};
  ShardId shard{};
};

// The least of the values that limit a shard's output watermark.
struct OutputHold {
  enum class Kind : std::uint8_t {
    input,
    tell,   // `shard` of `type` has not acknowledged it
    ask,    // of `entity`
    alarm,  // of `entity`
  };
  Kind kind = Kind::input;
  std::int64_t time_ms = no_watermark;
  TypeNumber type{};
  ShardId shard{};
  std::string entity{};
  std::uint64_t acknowledged = 0;  // how many tells `shard` has acknowledged

  friend bool operator==(const OutputHold&, const OutputHold&) = default;
};

struct ShardTimeStatus {
  TypeNumber type{};
  ShardId shard{};
  Watermarks watermarks{};  // they may not be committed yet
  InputBound bound{};
  OutputHold hold{};
};

class WatermarkBoard {
 public:
  // The vectors are indexed by shard, and end with the last shard that has reported.
  using Table = std::map<TypeNumber, std::vector<Watermarks>>;

  // Returns true if the table has changed. `now_ns` is on the steady clock. Requires: the shards exist.
  bool merge(std::span<const WatermarkReport> reports, std::int64_t now_ns);
  Table table() const;
  // Increases whenever the table changes. It takes no lock.
  std::uint64_t version() const { return version_.load(std::memory_order_acquire); }
  // These two functions return whether a recent report has had the flag.
  bool is_memory_full(std::int64_t now_ns) const { return now_ns < memory_full_until_ns_.load(); }
  bool has_stash(std::span<const TypeNumber> types, std::int64_t now_ns) const;
  // Returns the times that the shards of these types wait for, in ascending order.
  std::vector<std::int64_t> awaited_ms(std::span<const TypeNumber> types) const;

  // Keeps the newest report of each shard for the other members, so that all lanes share one message.
  void post(std::span<const WatermarkReport> reports);
  // When `take_posted` may be called, on the steady clock. It takes no lock.
  std::int64_t send_due_ns() const { return send_due_ns_; }
  std::vector<WatermarkReport> take_posted(std::int64_t next_due_ns);

  // Replaces the statuses of the lane's open shards.
  void show(LaneIndex lane, std::vector<ShardTimeStatus> statuses);
  std::vector<ShardTimeStatus> statuses() const;

 private:
  std::atomic<std::uint64_t> version_{0};
  std::atomic<std::int64_t> memory_full_until_ns_{INT64_MIN};
  std::atomic<std::int64_t> send_due_ns_{0};
  mutable std::mutex mutex_;  // guards the following members
  Table table_;
  std::map<TypeNumber, std::vector<std::int64_t>> awaited_ms_;  // indexed like `table_`
  std::map<std::pair<TypeNumber, ShardId>, WatermarkReport> posted_;
  std::map<TypeNumber, std::int64_t> stash_until_ns_;
  std::map<LaneIndex, std::vector<ShardTimeStatus>> statuses_;
};

}  // namespace shoal::engine
