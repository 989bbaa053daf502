#pragma once
// LogReads: the reads that a lane has requested from the logs of its open shards, either to reload entities
// after failed turns or to show an entity's history. [lane]
//
// A log serves a shard's reads in order, so incoming data belongs to the oldest unfinished one. A lane has at
// most `histories_max` history reads in progress, and a shard at most one reload.

#include <cstddef>
#include <deque>
#include <functional>
#include <optional>
#include <unordered_map>

#include "journal/entity_records.hpp"
#include "shoal/base/result.hpp"

namespace shoal::lanes {

class LogReads {
 public:
  static constexpr std::size_t histories_max = 4;
  using Done = std::function<void(Result<journal::EntityRecords::Found>)>;

  bool has_capacity() const { return histories_ < histories_max; }

  // Call these in the order in which the reads are requested from the log.
  void begin_reload(const journal::LogShard& shard);
  // Requires: has_capacity().
  void begin_history(const journal::LogShard& shard, journal::EntityRecords::Wanted wanted, Done done);

  // Returns the reader for the shard's incoming data, or null if it is for a reload.
  journal::EntityRecords* history_of(const journal::LogShard& shard);
  // Ends the shard's oldest read. Returns false if it was a reload.
  bool end(const journal::LogShard& shard);
  // Fails the shard's pending reads, when no more data will come.
  void drop(const journal::LogShard& shard);

 private:
  struct History {
    journal::EntityRecords records;
    Done done;
  };
  using Reads = std::deque<std::optional<History>>;  // nullopt: a reload

  std::size_t histories_ = 0;
  std::unordered_map<journal::LogShard, Reads> of_shards_;
};

}  // namespace shoal::lanes
