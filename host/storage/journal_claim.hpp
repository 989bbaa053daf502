#pragma once
// JournalClaim keeps other hosts off the Kafka journal of a standalone host, as JournalLock does for a
// directory. It runs a `sharding::StandaloneClaim` on a thread of its own, "journal claim", and lets the
// shards open their logs once the claim is held. [control]

#include <atomic>
#include <cstdint>
#include <memory>
#include <mutex>
#include <string>

#include "cluster/sharding/arbitration/standalone_claim.hpp"
#include "host/base/alarm.hpp"
#include "host/base/worker.hpp"
#include "host/storage/kafka_shard_logs.hpp"

namespace shoal::control {

class JournalClaim {
 public:
  // `logs` must outlive this object. Requires: its coordinator topic has been opened.
  JournalClaim(KafkaShardLogs& logs, sharding::StandaloneClaim claim);
  // Frees the journal for the next host, unless Kafka takes more than a second. Requires: the shards are
  // closed.
  ~JournalClaim();

  // Lets the thread claim the journal. Further calls do nothing.
  void begin() { has_begun_ = true; }
  // Fails with bad_config if this host must exit, because another one is using the journal.
  Result<void> check() const;
  // Whether this process has won the claim.
  bool is_admitted() const { return is_admitted_; }
  // Explains that another host has taken the journal over from this one, which is final. Otherwise empty.
  std::string loss() const;

 private:
  Result<void> run();

  KafkaShardLogs& logs_;
  sharding::StandaloneClaim claim_;
  const std::shared_ptr<base::Alarm> alarm_ = std::make_shared<base::Alarm>();
  std::atomic<std::int64_t> stop_ms_{sharding::never_ms};
  std::atomic<bool> has_begun_{false};
  std::atomic<bool> is_admitted_{false};
  mutable std::mutex mutex_;  // guards `verdict_` and `loss_`
  Result<void> verdict_ = success();
  std::string loss_;
  base::Worker worker_{{"journal claim"}};  // declared last, because its job uses all the other fields
};

}  // namespace shoal::control
