#pragma once
// Outputs: what sharding wants done after a step. The owner clears and reuses it.

#include <cstdint>
#include <string>
#include <vector>

#include "cluster/sharding/message.hpp"

namespace shoal::sharding {

struct Send {
  std::vector<Uid> to;
  Message message;
};

// Orders for one shard are carried out in their order. Each `open` ends with one call of `Region::closed`,
// `lost` or `refused`. A `close` for a shard that has ended is ignored.
struct ShardOrder {
  enum class Kind : std::uint8_t { open, close };

  Kind kind = Kind::open;
  ShardKey key;
  Decision decision;     // open: for the claim of its log
  std::string handover;  // open: where the former owner's sources ended; empty where that is not known
};

// One ownership of the coordinator's log by this host. Answers name it, so that late ones are void.
using Attempt = StrongId<struct AttemptTag, std::uint64_t>;

// One order at a time waits for its answer. `Sharding::log_lost` may be the answer to each.
struct LogOrder {
  enum class Kind : std::uint8_t {
    claim,       // and read all records from the last checkpoint on; then `log_claimed`
    append,      // then `log_counted`
    checkpoint,  // the same; once the records count, all earlier ones may go
    release,     // no answer
  };

  Kind kind = Kind::claim;
  Attempt attempt;
  std::vector<std::string> records;  // each below 1 MiB
};

struct Outputs {
  std::vector<Send> sends;
  std::vector<ShardOrder> shards;
  std::vector<LogOrder> log;

  void clear() {
    sends.clear();
    shards.clear();
    log.clear();
  }
};

}  // namespace shoal::sharding
