#pragma once
// StandaloneClaim holds the coordinator's log for a host that is not in a cluster, so that no other host or
// cluster starts on its journal.
//
//   watching ──the claim is free, expired or this host's own──► claiming ─► holding ──close──► ended
//      │  ▲                                                        └──────────┴── the log is lost ─► watching
//      └── another host renews its claim, or has taken over from this one ──► ended
//
// It is a pure state machine with the log inputs and outputs of Sharding. Call `step` after any input, and
// several times a second. It is not thread-safe.

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "cluster/sharding/arbitration/log_watch.hpp"

namespace shoal::sharding {

class StandaloneClaim {
 public:
  // A claim with the same `self.name` or `data_directory_id` is this host's own, and is taken over at once.
  StandaloneClaim(ListedMember self, std::string data_directory_id, ClusterName cluster)
      : self_(std::move(self)),
        data_directory_id_(std::move(data_directory_id)),
        cluster_(std::move(cluster)) {}

  void log_read(const Result<LogContents>& read, std::int64_t now_ms) { watch_.take(read, now_ms); }
  void log_claimed(Attempt attempt, std::uint64_t epoch, const std::vector<std::string>& records);
  void log_committed(Attempt attempt);
  void log_lost(Attempt attempt, std::string why);
  // Frees the journal for the next host. Requires: all shards are closed.
  void close() { is_closing_ = true; }
  // Fails with bad_config, once, if another host is using the journal, and with `refused` if the journal
  // belongs to another cluster.
  Result<void> step(std::int64_t now_ms, Outputs& outputs);

  // Whether this host may open its shards. That stays so even if it loses the log, since their own logs
  // fence.
  bool is_admitted() const { return is_admitted_; }
  bool has_ended() const { return state_ == State::ended; }
  // Says why this host has not been admitted.
  std::string blocker() const { return failure_.empty() ? watch_.blocker() : failure_; }

 private:
  enum class State : std::uint8_t { watching, claiming, holding, writing, ended };

  Result<void> watch(std::int64_t now_ms, Outputs& outputs);
  void write(std::int64_t now_ms, Outputs& outputs);

  const ListedMember self_;
  const std::string data_directory_id_;
  const ClusterName cluster_;
  State state_ = State::watching;
  LogWatch watch_;
  Attempt attempt_;
  ClusterRecord record_;
  std::vector<std::string> updates_;  // a cluster's table, which checkpoints must preserve
  std::size_t renewals_ = 0;          // the other records since the last checkpoint
  std::int64_t next_write_ms_ = 0;
  std::string failure_;  // why the last attempt lost the log
  bool owes_record_ = false;
  bool is_admitted_ = false;
  bool is_closing_ = false;
};

}  // namespace shoal::sharding
