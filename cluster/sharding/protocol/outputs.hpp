#pragma once
// Outputs: what sharding wants done after a step. The owner clears and reuses it.

#include <cstdint>
#include <string>
#include <vector>

#include "cluster/sharding/protocol/message.hpp"
#include "cluster/sharding/protocol/request.hpp"
#include "shoal/base/result.hpp"

namespace shoal::sharding {

struct Send {
  std::vector<Uid> to;
  Message message;
};

// Orders for one shard are carried out in their order. Each `open` ends with one call of `Region::closed`,
// `lost` or `refused`. A `close` for a shard that has ended is ignored.
struct ShardCommand {
  enum class Kind : std::uint8_t { open, close };

  Kind kind = Kind::open;
  ShardKey key;
  Decision decision;     // open: for the claim of its log
  std::string handover;  // open: where the former owner's sources ended; empty where that is not known
  // open: the newest in its log that the coordinator knows of. The shard opens even if the module is older.
  std::uint32_t state_version = 0;
};

// One ownership of the coordinator's log by this host. Answers name it, so that late ones are void.
using Attempt = StrongId<struct AttemptTag, std::uint64_t>;

// One order at a time waits for its answer. `Sharding::log_lost` may be the answer to each.
struct LogCommand {
  enum class Kind : std::uint8_t {
    claim,       // and read all records from the last checkpoint on; then `log_claimed`
    append,      // then `log_committed`
    checkpoint,  // the same; once the records count, all earlier ones may go
    release,     // no answer
  };

  Kind kind = Kind::claim;
  Attempt attempt;
  std::vector<std::string> records;  // each below 1 MiB
};

using AskId = StrongId<struct AskTag, std::uint64_t>;

// A module's strategy is to be asked until its answer is `settled`, within `Config::plan_timeout_ms`. Then
// `Sharding::answered`. A strategy gets its next ask after that, or when nobody waits for the answer any
// more.
struct StrategyAsk {
  AskId id;
  Choice choice;
  AllocationView view;
};

// The answer of a type's strategy was dropped. For the log and the metrics.
struct StrategyFailure {
  std::string type;
  std::string strategy;
  AllocationFault fault = AllocationFault::failed;
  std::string text;
};

// Each request gets one.
struct Replied {
  RequestId request;
  Result<Reply> reply;
};

struct Outputs {
  std::vector<Send> sends;
  std::vector<ShardCommand> shards;
  std::vector<LogCommand> log;
  std::vector<StrategyAsk> asks;
  std::vector<StrategyFailure> failures;
  std::vector<Replied> replies;

  void clear() {
    sends.clear();
    shards.clear();
    log.clear();
    asks.clear();
    failures.clear();
    replies.clear();
  }
};

}  // namespace shoal::sharding
