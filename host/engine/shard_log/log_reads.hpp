#pragma once
// LogReads tracks the reads that a lane has requested from the logs of its open shards. A read is either a
// reload, which restores entities after their handlers have failed, or a history read, which shows one
// entity's log records. [lane]
//
// A log serves a shard's reads in order, so incoming data belongs to the shard's oldest unfinished read. A
// lane has at most `histories_max` history reads in progress, and a shard has at most one reload.

#include <cstddef>
#include <deque>
#include <functional>
#include <optional>
#include <unordered_map>

#include "journal/entity_records.hpp"
#include "shoal/base/result.hpp"

namespace shoal::engine {

class LogReads {
 public:
  static constexpr std::size_t histories_max = 4;
  using Done = std::function<void(Result<journal::EntityRecords::Found>)>;

  bool has_capacity() const { return histories_ < histories_max; }

  // Call `begin_reload` and `begin_history` in the order in which the reads are requested from the log.
  void begin_reload(const journal::LogShard& shard);
  // Requires: has_capacity().
  void begin_history(const journal::LogShard& shard, journal::EntityRecords::Wanted wanted, Done done);

  // Returns the object that collects the shard's incoming data, or null if the data belongs to a reload.
  journal::EntityRecords* history_of(const journal::LogShard& shard);
  // Ends the shard's oldest read. Returns false if that read was a reload.
  bool end(const journal::LogShard& shard);
  // Fails the shard's pending reads. Call it when no more data will come.
  void drop(const journal::LogShard& shard);

 private:
  struct History {
    journal::EntityRecords records;
    Done done;
  };
  using Reads = std::deque<std::optional<History>>;  // a nullopt entry stands for a reload

  std::size_t histories_ = 0;
  std::unordered_map<journal::LogShard, Reads> of_shards_;
};

}  // namespace shoal::engine
