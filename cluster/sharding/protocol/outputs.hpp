#pragma once
// Outputs collects the effects of one step of Sharding. The owner of the Sharding object carries out these
// effects, and then clears and reuses the Outputs.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cluster/membership/ruling.hpp"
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
  Decision decision;     // for `open`, the coordinator's assignment, with which the host takes over the log
  std::string handover;  // for `open`, the Kafka offsets at which the former owner stopped, if known
  // For `open`, the newest state format version that the coordinator knows to be in the shard's log. The
  // shard opens even if the module is older.
  std::uint32_t state_version = 0;
};

// Starts or stops reading ahead in a shard's log. Opening the shard ends the read-ahead without a `stop`.
struct ReaderCommand {
  enum class Kind : std::uint8_t { start, stop };

  Kind kind = Kind::start;
  ShardKey key;
};

// Identifies one period in which this host owns the coordinator's log, so that late results can be ignored.
using Attempt = StrongId<struct AttemptTag, std::uint64_t>;

// The end of the coordinator's log. Every claim and every write changes it.
struct LogPosition {
  std::uint64_t claim = 0;     // the number of the last valid claim; 0 if there is none
  std::uint64_t sequence = 0;  // the sequence number of the next journal record
  friend bool operator==(const LogPosition&, const LogPosition&) = default;
};

// The result of reading the coordinator's log without claiming it.
struct LogContents {
  LogPosition position;
  Uid owner;                         // 0 if the log has never been claimed
  std::vector<std::string> records;  // from the last checkpoint on
};

// A command for the coordinator's log. At most one command is outstanding. Any command may end with
// `Sharding::log_lost`.
struct LogCommand {
  enum class Kind : std::uint8_t {
    claim,       // takes ownership and reads the log from the last checkpoint; ends with `log_claimed`
    append,      // ends with `log_committed`
    checkpoint,  // like append; once it is committed, all earlier log records may be deleted
    release,     // gives up ownership, and has no result
  };

  Kind kind = Kind::claim;
  Attempt attempt;
  std::vector<std::string> records;       // each is smaller than 1 MiB
  std::optional<LogPosition> expected{};  // if set, a claim is lost unless the log ends here
};

using AskId = StrongId<struct AskTag, std::uint64_t>;

// A call to a module's allocation strategy. The owner of the Sharding object runs the strategy repeatedly,
// each time on the result of the previous run, until the result stops changing (see `settled`). This must
// finish within `Config::plan_timeout_ms`. The owner then calls `Sharding::answered`. No other call to the
// same strategy is issued until this call has been answered or abandoned.
struct StrategyAsk {
  AskId id;
  Choice choice;
  AllocationView view;
};

// Reports a discarded answer of a type's strategy, for the host's log output and the metrics.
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
  std::vector<ReaderCommand> readers;  // must be executed before `shards`
  std::vector<ShardCommand> shards;
  std::vector<LogCommand> log;
  std::vector<StrategyAsk> asks;
  std::vector<StrategyFailure> failures;
  std::vector<Replied> replies;
  bool reads_log = false;  // read the coordinator's log, and pass the result to `Sharding::log_read`
  cluster::Ruling ruling;  // for `Membership::obey`

  void clear() {
    sends.clear();
    readers.clear();
    shards.clear();
    log.clear();
    asks.clear();
    failures.clear();
    replies.clear();
    reads_log = false;
    ruling = {};
  }
};

}  // namespace shoal::sharding
