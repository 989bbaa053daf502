#pragma once
// LogWatch polls the coordinator's log without claiming it, to tell whether its owner is alive. It compares
// successive reads, so it needs no synchronized clocks. Only time in which reads succeed counts as silence,
// because an outage of the journal silences a healthy owner too. At most one read is in flight.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cluster/sharding/protocol/outputs.hpp"

namespace shoal::sharding {

// Returns the last ClusterRecord among the records of the log, or an empty one.
ClusterRecord last_cluster_record(const std::vector<std::string>& records);

class LogWatch {
 public:
  struct Observation {
    // False between a claim and its owner's first record.
    bool is_record_current() const { return record.writer == owner; }
    // Whether the log has never been claimed, or its last user has stopped in order.
    bool is_free() const { return is_record_current() && record.members.empty(); }
    bool has_expired() const { return silent_ms >= claim_timeout_ms; }
    // One write is no proof of life, because it may be the owner's last.
    bool is_renewed() const { return advances >= 2 && silent_ms == 0 && !is_free(); }
    // Returns the owner's name and address, for a message.
    std::string owner_text() const;

    LogPosition position;
    Uid owner;
    ClusterRecord record;
    std::int64_t since_ms = 0;   // when this position was first read
    std::int64_t silent_ms = 0;  // how long reads have found no new write
    std::uint32_t advances = 0;  // how many reads have found new writes under this claim
  };

  // Returns true if the caller must start a read, and pass its result to `take`.
  bool poll(std::int64_t now_ms);
  void take(const Result<LogContents>& read, std::int64_t now_ms);
  // Forgets the observation, and ignores a read in flight.
  void reset();

  std::int64_t wakeup_ms() const { return is_reading_ ? never_ms : next_read_ms_; }
  // Empty until a read has succeeded.
  const std::optional<Observation>& observation() const { return observation_; }
  // Says what a host that wants to claim the log is waiting for.
  std::string blocker() const;

 private:
  std::optional<Observation> observation_;
  std::string failure_;  // why the last read failed
  bool is_reading_ = false;
  bool is_read_stale_ = false;
  std::int64_t read_ms_ = 0;  // when the last read ended
  std::int64_t next_read_ms_ = 0;
};

// Fails with `refused` if the record shows that the journal belongs to another cluster.
Result<void> check_cluster(const ClusterRecord& record, const ClusterName& own);

}  // namespace shoal::sharding
