#pragma once
// LogMemory remembers how far each shard's log has been committed, so that a log that has been replaced or
// has lost records is refused instead of being taken for a shorter history. It may lag behind the logs, but
// is never ahead of an intact one. FORMAT.md specifies its text. [any-thread]

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "journal/ids.hpp"
#include "shoal/base/result.hpp"

namespace shoal::journal {

// When an operator has last accepted that a log's earlier records are gone, in Unix milliseconds and by the
// log's name. The empty name stands for all logs.
using AcceptedLosses = std::map<std::string, std::int64_t>;

// The end of a message about missing data. `log` is empty for the whole journal.
std::string ways_out_of_loss(const std::string& log);

class LogMemory {
 public:
  // The number of a shard's last committed record. The shard's owner stores it after each commit.
  using Extent = std::shared_ptr<std::atomic<std::uint64_t>>;

  // Fails with `refused` if the log had another id, or if a record after `last` was committed.
  Result<void> check(const std::string& log, ShardId shard, const JournalId& id, Sequence last) const;
  // Like `check`, but also remembers the shard. `epoch` is that of the claim, if the log is in files.
  Result<Extent> admit(const std::string& log, ShardId shard, const JournalId& id, Sequence last,
                       Epoch epoch = {});
  struct Remembered {
    std::string log;
    JournalId id;
    ShardId shard;
    Epoch epoch;
  };
  std::vector<Remembered> shards() const;

  // Forgets what precedes these times, and makes `merge` ignore it.
  void forget(AcceptedLosses accepted);
  // The latest of those times that applies to the log, or 0.
  std::int64_t loss_accepted_ms(const std::string& log) const;
  // Dates the shards that have changed since the last call, and returns false if there are none.
  bool stamp(std::int64_t unix_ms);
  // Returns the shards as of the last `stamp`.
  std::string encode() const;
  // Adds the result of `encode`, except for logs that have another id here. Returns false, and adds nothing,
  // if the text is damaged.
  bool merge(std::string_view text);

 private:
  struct Shard {
    Extent extent = std::make_shared<Extent::element_type>(0);
    Epoch epoch{};
    std::uint64_t stamped = 0;  // the extent at `unix_ms`
    std::int64_t unix_ms = 0;   // 0 until the first `stamp`
  };
  struct Log {
    JournalId id{};
    std::map<ShardId, Shard> shards{};
  };

  Result<void> check_locked(const std::string& log, ShardId shard, const JournalId& id, Sequence last) const;
  std::int64_t loss_accepted_ms_locked(const std::string& log) const;
  bool is_accepted(const std::string& log, std::int64_t unix_ms) const;

  mutable std::mutex mutex_;
  std::map<std::string, Log> logs_;  // each has a shard
  AcceptedLosses accepted_;
  bool has_changed_ = false;  // other than by a commit
};

}  // namespace shoal::journal
