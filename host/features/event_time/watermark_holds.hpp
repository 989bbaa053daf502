#pragma once
// WatermarkHolds finds the watermark of a timed type, and the earliest thing that holds it back on this host:
// a shard, a source, a partition, a tell, an ask or an alarm, of the type itself or of an upstream type.
//
// An instance takes a snapshot of the lanes' WatermarkBoard, and lives for one WatermarkRound. [control]

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "host/engine/counters/dead_letter_log.hpp"
#include "host/features/event_time/watermark_round.hpp"

namespace shoal::control {

class WatermarkHolds {
 public:
  // These objects must outlive the WatermarkHolds.
  struct Needs {
    const engine::LaneGroup& lanes;
    const engine::TypeDirectory& types;
    const engine::DeadLetterLog& dead_letters;  // has the errors of alarms
  };

  WatermarkHolds(const Needs& needs, WatermarkRound& round);

  // Returns the type's status. The first call for a type adds that status and any issue to the round's
  // findings, after those of its upstream types.
  management::WatermarkStatus examine(const std::string& type);

 private:
  using Status = management::WatermarkStatus;
  using Published = std::vector<engine::Watermarks>;
  struct EarliestHold;

  Published published_of(const std::string& type) const;
  std::vector<engine::OutputHold> alarms_and_tells_holding(const Status& type) const;
  bool add_shard_holds(const Status& type, const Published& published, EarliestHold& own) const;
  void add_input_hold(const std::string& type, const engine::InputBound& bound, EarliestHold& own) const;
  void add_output_hold(const std::string& type, const engine::ShardTimeStatus& shard,
                       EarliestHold& own) const;
  void add_partition_holds(const Status& type, EarliestHold& own);
  bool adopt_upstream_holds(Status& type);
  void confirm(Status& type, EarliestHold& own, HoldWatch& watch);
  engine::Blocker blocker_of(const LagMonitor::PartitionReport& report) const;
  std::int64_t leading_ms(const std::string& type) const;
  std::optional<std::int64_t> next_alarm_ms(const Status& type) const;
  std::string recent_failure(const std::string& type) const;
  std::string name_of_type(engine::TypeNumber number) const;

  Needs needs_;
  WatermarkRound& round_;
  const engine::WatermarkBoard::Table table_;
  std::map<std::pair<engine::TypeNumber, ShardId>, engine::ShardTimeStatus> open_shards_;
};

}  // namespace shoal::control
