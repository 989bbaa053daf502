#include "host/storage/journal_claim.hpp"

#include <spdlog/spdlog.h>

#include <utility>

#include "host/process/clock.hpp"
#include "host/sharding/coordinator_log.hpp"

namespace shoal::control {

namespace {

constexpr std::int64_t claim_topic_poll_ms = 10;
constexpr std::int64_t claim_step_interval_ms = 250;
constexpr std::int64_t claim_close_timeout_ms = 1'000;

}  // namespace

JournalClaim::JournalClaim(KafkaShardLogs& logs, sharding::StandaloneClaim claim)
    : logs_(logs), claim_(std::move(claim)) {
  logs_.hold_shards(claim_.blocker());
  worker_.run([this] {
    Result<void> ended = run();
    const std::lock_guard lock(mutex_);
    if (!ended && claim_.is_admitted()) {
      loss_ = "this host has lost its claim, and serves no durable shard until it is restarted: " +
              ended.error().message;
      return spdlog::error("{}", loss_);
    }
    verdict_ = std::move(ended);
  });
}

JournalClaim::~JournalClaim() {
  stop_ms_ = process::steady_ms() + claim_close_timeout_ms;
  alarm_->ring();
}

Result<void> JournalClaim::check() const {
  const std::lock_guard lock(mutex_);
  return verdict_;
}

std::string JournalClaim::loss() const {
  const std::lock_guard lock(mutex_);
  return loss_;
}

Result<void> JournalClaim::run() {
  while (!logs_.identity().value() || !has_begun_) {
    if (stop_ms_ != sharding::never_ms) return success();
    alarm_->wait(claim_topic_poll_ms);
  }
  SHOAL_TRY(access, logs_.coordinator_log([alarm = alarm_] { alarm->ring(); }));
  host_sharding::CoordinatorLog log(std::move(access.log), std::move(access.observer));
  for (std::int64_t now_ms = process::steady_ms(); now_ms < stop_ms_; now_ms = process::steady_ms()) {
    if (stop_ms_ != sharding::never_ms) claim_.close();
    sharding::Outputs outputs;
    SHOAL_TRYV(claim_.step(now_ms, outputs));
    if (claim_.has_ended()) break;
    for (const sharding::LogCommand& command : outputs.log) log.carry_out(command);
    if (outputs.reads_log) log.read();
    is_admitted_ = claim_.is_admitted();
    logs_.hold_shards(claim_.is_admitted() ? "" : claim_.blocker());
    if (!log.poll(claim_, now_ms)) alarm_->wait(claim_step_interval_ms);
  }
  return success();
}

}  // namespace shoal::control
