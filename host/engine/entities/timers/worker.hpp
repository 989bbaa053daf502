#pragma once
// Worker holds what a shard knows about its worker: the shard's only entity, which runs without a message and
// is restarted whenever it ends. The object outlives the worker's incarnations. Wakeups starts the worker,
// and EntityLife makes it back off.
//
// A local worker may keep its module's shared object up to date, and each generation has such an object. So
// while two generations run, a second entity, the worker's stand-in, may run on the new one (see
// ../replacement/README.md).
//
// An instance is owned by the shard and used only on the shard's lane. The caller passes the time, in
// milliseconds of the steady clock, and random numbers.

#include <cstdint>
#include <string>
#include <string_view>

#include "host/engine/entities/failures/failure_budget.hpp"
#include "shoal/base/ids.hpp"

namespace shoal::engine {

class Worker {
 public:
  Worker(ShardId shard, const FailurePolicy& policy);

  // No message can be addressed to this id.
  static std::string stand_in_id_of(ShardId shard) { return std::to_string(shard.value) + "-next"; }

  std::string_view stand_in_id() const { return stand_in_id_; }
  std::string_view id() const { return id_; }
  std::uint64_t hash() const { return hash_; }

  // These two functions record the end of an incarnation, and return the time of the restart. The back-off
  // grows until the worker has run for the policy's `failure_window_ms`.
  std::int64_t stopped(std::int64_t now_ms, std::uint64_t random);
  std::int64_t failed(std::string_view reason, std::int64_t now_ms, std::uint64_t random);

  // Describes the last failure to operators. Returns an empty string once the worker has run for
  // `failure_window_ms` without a failure.
  std::string failure_text(std::int64_t now_ms) const;

  // Called when the shard begins to close. The worker is not started again.
  void retire() { is_retired_ = true; }
  bool is_retired() const { return is_retired_; }

 private:
  bool has_passed_window(std::int64_t since_ms, std::int64_t now_ms) const {
    return now_ms - since_ms >= policy_.failure_window_ms;
  }

  const std::string id_;
  const std::string stand_in_id_;
  const std::uint64_t hash_;
  const FailurePolicy policy_;
  std::uint32_t restarts_ = 0;  // since the back-off was reset
  std::uint32_t failures_ = 0;  // those that were less than a window apart
  std::int64_t restart_ms_ = 0;
  std::int64_t failed_restart_ms_ = 0;  // the time of the restart that followed the last failure
  std::string reason_;
  bool is_retired_ = false;
};

}  // namespace shoal::engine
