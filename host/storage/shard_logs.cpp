#include "host/storage/shard_logs.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "host/engine/lane.hpp"

namespace shoal::control {

constexpr std::uint64_t slow_log_ms = 5'000;

std::string journal_issue(const engine::LaneGroup& lanes, const std::optional<std::string>& topics,
                          ClosedShards reported) {
  std::uint64_t closed = 0;
  std::string failure;
  std::optional<std::string> full_cause;
  std::uint64_t delay_ms = 0;
  for (std::uint32_t index = 0; index < lanes.count(); ++index) {
    const engine::LaneCounters& counters = lanes.lane(LaneIndex{index}).counters();
    engine::ShardFailures::Summary failures = counters.shard_failures.summary();
    closed += reported == ClosedShards::all ? counters.shards_closed.load() : failures.count;
    if (failure.empty()) failure = std::move(failures.example);
    if (counters.log_full.load(std::memory_order_relaxed) != 0) full_cause = counters.log_full_cause.text();
    delay_ms = std::max(delay_ms, counters.log_delay_ms.load(std::memory_order_relaxed));
  }
  std::string text;
  const auto add = [&text](const std::string& issue) { text += (text.empty() ? "" : "; ") + issue; };
  if (full_cause)
    add((topics ? "the journal's broker is not responding: " : "the journal's disk is full: ") + *full_cause);
  if (closed > 0) add(fmt::format("{} shards have not opened their logs", closed));
  if (topics && !topics->empty()) {
    text += (text.empty() ? "" : ": ") + *topics;
  } else if (closed > 0 && !failure.empty()) {
    text += ": " + failure;
  }
  if (delay_ms >= slow_log_ms && !full_cause) {
    add(fmt::format(
        "the journal has not responded for {} s: replies and other effects of durable entities are delayed",
        delay_ms / 1'000));
  }
  for (std::uint32_t index = 0; index < lanes.count(); ++index) {
    const std::string refused = lanes.lane(LaneIndex{index}).counters().refused.text();
    if (!refused.empty()) add(refused);
  }
  return text;
}

management::Severity standalone_journal_severity(const engine::LaneGroup& lanes,
                                                 const engine::TypeDirectory& types) {
  std::uint64_t closed = 0;
  std::uint64_t damaged = 0;
  bool is_blocked = false;
  for (std::uint32_t index = 0; index < lanes.count(); ++index) {
    const engine::LaneCounters& counters = lanes.lane(LaneIndex{index}).counters();
    if (counters.log_broken != 0) return management::Severity::fatal;
    closed += counters.shards_closed;
    damaged += counters.shards_damaged;
    is_blocked = is_blocked || counters.shards_fenced != 0 || counters.log_full != 0 ||
                 counters.log_delay_ms >= slow_log_ms;
  }
  std::uint64_t shards = 0;
  for (const auto& type : types.all()) {
    if (type->durability != engine::Durability::none) shards += type->shard_count;
  }
  if (is_blocked || (closed > 0 && closed >= shards)) return management::Severity::unready;
  return closed > damaged ? management::Severity::starting : management::Severity::unhealthy;
}

}  // namespace shoal::control
