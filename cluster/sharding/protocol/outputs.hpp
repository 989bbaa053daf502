#pragma once
// Outputs: the effects of one step of Sharding, which its owner carries out. The owner clears and reuses it.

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

// The commands for one shard must be executed in order. Each `open` ends with exactly one call of
// `Region::closed`, `lost` or `refused`. A `close` for a shard that has already ended is ignored.
struct ShardCommand {
  enum class Kind : std::uint8_t { open, close };

  Kind kind = Kind::open;
  ShardKey key;
  Decision decision;     // open: for the claim of its log
  std::string handover;  // open: where the former owner's sources stopped; empty if unknown
  // open: the newest version that the coordinator knows the log to contain. The shard opens even if the
  // module is older.
  std::uint32_t state_version = 0;
};

// Identifies one ownership of the coordinator's log by this host, so that late results can be ignored.
using Attempt = StrongId<struct AttemptTag, std::uint64_t>;

// At most one command is outstanding. Any command may end with `Sharding::log_lost`.
struct LogCommand {
  enum class Kind : std::uint8_t {
    claim,       // also reads all records since the last checkpoint; ends with `log_claimed`
    append,      // ends with `log_committed`
    checkpoint,  // like append; once it is committed, all earlier records may be deleted
    release,     // has no result
  };

  Kind kind = Kind::claim;
  Attempt attempt;
  std::vector<std::string> records;  // each below 1 MiB
};

using AskId = StrongId<struct AskTag, std::uint64_t>;

// A call to a module's strategy. The owner runs it until its answer is `settled`, within
// `Config::plan_timeout_ms`, and then calls `Sharding::answered`. The strategy's next call comes after that,
// or after this one was abandoned.
struct StrategyAsk {
  AskId id;
  Choice choice;
  AllocationView view;
};

// Reports a discarded answer of a type's strategy, for the log and the metrics.
struct StrategyFailure {
  std::string type;
  std::string strategy;
  AllocationFault fault = AllocationFault::failed;
  std::string text;
};

// Each request gets exactly one reply.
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
