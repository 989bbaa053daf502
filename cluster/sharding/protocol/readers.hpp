#pragma once
// Readers tracks the shards in whose logs this host reads ahead. Like Region, it reconciles them with the
// coordinator's table by issuing commands. A reader starts only when the region no longer has the shard. A
// reader whose host has become the owner continues until the region opens the shard, which takes it over.
//
// The lag changes all the time, so only a change of a reader's state calls for a report. The exception is a
// warm-up, whose progress tells the coordinator that the reader has not stalled.
//
// There is at most one entry per shard.

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "cluster/sharding/protocol/region.hpp"

namespace shoal::sharding {

// A reader is caught up if it is less than either of these behind.
inline constexpr std::uint64_t caught_up_bytes = 1024 * 1024;
inline constexpr std::uint64_t caught_up_ms = 200;
// A reader that has not reached the end of the log for this long is not caught up, because its lag in bytes
// may be outdated.
inline constexpr std::uint64_t outdated_lag_ms = 3'000;

// A sample of a reader's progress.
struct ReaderProgress {
  bool knows_lag = false;
  std::uint64_t lag_bytes = 0;
  std::uint64_t lag_ms = 0;
  std::string problem{};  // not empty if the reader is blocked
};

class Readers {
 public:
  struct Entry {
    LocalReader reader;
    std::string problem{};
    std::int64_t started_ms = 0;
    std::int64_t behind_since_ms = 0;  // when the reader started, or was last caught up
    Decision warm_up{};                // the decision that began the warm-up; 0 if there is none
    std::int64_t warm_up_since_ms = 0;
    std::int64_t sample_due_ms = 0;
  };

  // Both arguments must outlive this object.
  Readers(const HomeTable& table, const Region& region) : table_(table), region_(region) {}

  // Must be called after the update was applied to the table.
  void follow(const Update& update);
  // Must be called after `Region::step`.
  void step(std::int64_t now_ms, Outputs& outputs);
  // Samples the readers that are due, by calling `ReaderProgress progress_of(ShardKey)`. Must be called at
  // `wakeup_ms`.
  template <class ProgressOf>
  void sample(std::int64_t now_ms, const ProgressOf& progress_of) {
    if (now_ms < wakeup_ms_) return;
    wakeup_ms_ = never_ms;
    ++samples_;
    for (auto& [key, entry] : entries_) {
      if (now_ms >= entry.sample_due_ms) take(entry, progress_of(key), now_ms);
      wakeup_ms_ = std::min(wakeup_ms_, entry.sample_due_ms);
    }
  }
  std::int64_t wakeup_ms() const { return wakeup_ms_; }

  // A counter that increases whenever the coordinator needs a new report.
  std::uint64_t revision() const { return revision_; }
  // A counter that increases whenever the entries may have changed.
  std::uint64_t changes() const { return revision_ + samples_; }
  std::vector<LocalReader> report() const;
  const std::map<ShardKey, Entry>& entries() const { return entries_; }

 private:
  void note(ShardKey key, const Home& home);
  void stop_unwanted(Outputs& outputs);
  void take(Entry& entry, ReaderProgress progress, std::int64_t now_ms);

  const HomeTable& table_;
  const Region& region_;
  std::set<ShardKey> listed_;  // the shards for which the table lists this host as a reader
  std::map<ShardKey, Entry> entries_;
  bool has_table_changed_ = false;
  std::uint64_t region_revision_ = 0;
  std::int64_t wakeup_ms_ = never_ms;
  // Whether a warm-up has made progress that is not reported yet, and when that may next be reported.
  bool has_progress_ = false;
  std::int64_t progress_due_ms_ = 0;
  std::uint64_t revision_ = 0;
  std::uint64_t samples_ = 0;
};

}  // namespace shoal::sharding
