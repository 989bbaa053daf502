#pragma once
// These pure functions describe what holds a watermark back, and judge whether that needs attention.

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "host/api/event_time.hpp"
#include "host/api/health_issue.hpp"
#include "host/config/config.hpp"
#include "host/engine/counters/blockers.hpp"
#include "host/engine/counters/watermark_board.hpp"

namespace shoal::control {

// Every tell and alarm holds a watermark for a moment. `state` says what the hold means if it lasts.
struct HoldFinding {
  management::WatermarkHold::State state = management::WatermarkHold::State::stuck;
  std::string cause{};  // a noun phrase
  std::string next_step{};
  std::string command{};
  std::optional<std::int64_t> timeout_ms{};  // how long it must last; by default, node.progress_warning
  bool warns_at_once = false;
};

struct PartitionEvidence {
  std::string name;  // TOPIC/NUMBER
  std::string source{};
  config::SourceTime rules{};
  std::optional<std::int64_t> watermark_ms{};
  std::optional<std::int64_t> leading_ms{};  // the highest watermark among the pipeline's partitions
  std::int64_t unchanged_ms = 0;             // for how long its type's watermark has stalled
  std::int64_t quiet_ms = 0;                 // since it last finished a record, or came to this host
  bool is_receiving = false;                 // it has finished a record recently
  bool is_idle = false;
  engine::Blocker blocker = engine::Blocker::none;
  std::int64_t lag_records = 0;
  std::int64_t lag_ms = 0;
  std::shared_ptr<const management::HealthIssue> lag_issue{};
  std::optional<std::int64_t> timestamp_ms{};  // the Kafka timestamp of its last record
  std::optional<std::int64_t> alarm_ms{};      // the pipeline's next alarm, such as the end of a window
};

HoldFinding explain_partition_hold(const PartitionEvidence& partition);

// `shard` is TYPE/NUMBER, and `clause` completes "the shard, which".
HoldFinding explain_shard_hold(const std::string& shard, std::string_view clause);
HoldFinding explain_missing_type(const std::string& type);
HoldFinding explain_missing_source(const std::string& type);
HoldFinding explain_unfinished_reset(const std::vector<std::string>& sources);

// The shard or entity whose tell, ask or alarm holds a watermark.
struct HoldOwner {
  std::string type;
  std::string subject;  // see management::entity_subject
};
// `receiver` is the name of the receiving type, or empty if it is unknown.
HoldFinding explain_tell_hold(const HoldOwner& owner, const std::string& receiver, ShardId receiving_shard);
HoldFinding explain_ask_hold(const HoldOwner& owner);
// `recent_failure` is the error of a scheduled turn of the type, or empty.
HoldFinding explain_alarm_hold(const HoldOwner& owner, const std::string& recent_failure);

// Whether a Kafka timestamp, which would be in January 1970, is a Unix time in seconds from 2001 until now.
bool is_in_seconds(std::int64_t timestamp, std::chrono::milliseconds unix_now);

// Follows one type's watermark and its earliest hold. A hold is reported once it has lasted for the timeout
// while the watermark was stalled.
class HoldWatch {
 public:
  using State = management::WatermarkHold::State;

  // Returns for how long the watermark has had this value.
  std::int64_t observe(std::optional<std::int64_t> watermark_ms, std::int64_t now_ms);
  // Takes the alarms and tells that hold the watermark. One that is stuck stays first in its shard, so a
  // change is progress, and restarts the timeout. Call it after `observe`.
  void observe_holds(std::vector<engine::OutputHold> holds);
  // Returns the state to report. Call it after each `observe`.
  State confirm(State if_lasting, std::int64_t timeout_ms);

 private:
  std::optional<std::int64_t> watermark_ms_;
  std::optional<std::int64_t> changed_at_ms_;
  std::vector<engine::OutputHold> holds_;
  std::int64_t now_ms_ = 0;
  std::int64_t normal_at_ms_ = 0;
  std::int64_t not_stuck_at_ms_ = 0;
};

}  // namespace shoal::control
