#pragma once
// TimeBugs plants a run's bug in one host, without a switch in the product. It alters the records that a lane
// logs, or the lane's state between two rounds or two Kafka records.

#include <cstdint>
#include <functional>
#include <memory>
#include <set>
#include <vector>

#include "host/engine/lane.hpp"
#include "tests/sim/lanes/event_time/time_run.hpp"

namespace shoal::sim::event_time {

inline engine::TypeNumber type_of(std::size_t stage) { return journal::type_number(stages.at(stage).name); }
// The partitions that the lane consumes.
std::vector<engine::LanePartition*> partitions_of(engine::Lane& lane, const TimePlan& plan);

class TimeBugs {
 public:
  // Puts a report on the boards of all hosts.
  using Publish = std::function<void(const engine::WatermarkReport&)>;

  TimeBugs(const TimeRun& run, Publish publish) : run_(run), publish_(std::move(publish)) {}

  std::unique_ptr<journal::LaneLog> wrap(std::unique_ptr<journal::LaneLog> log);
  // The other functions refer to this lane until the next call.
  void begin_round(engine::Lane& lane);
  // Returns the time by which the lane is about to judge the input with this index.
  std::int64_t time_of(std::size_t index);
  std::int64_t watermark_of(const shoal_turn& turn, std::size_t stage) const;
  bool is_late_at_receiver(const Input& input) const;

 private:
  class Log;

  void spoil(const engine::Shard& shard, journal::RecordBody& body);
  void spoil_positions(journal::Effects& effects);
  void spoil_checkpoint(journal::CheckpointPart& part);
  std::int64_t output_ms(engine::ShardJournal& journal) const;
  std::int64_t partitions_ms(const engine::Shard& shard) const;
  std::int64_t forwarded_ms(const engine::Shard& shard) const;

  const TimeRun& run_;
  Publish publish_;
  engine::Lane* lane_ = nullptr;
  std::set<std::size_t> consumed_;  // the indexes of the inputs that this host has consumed
  // These hold parts of the last spoiled record.
  std::vector<journal::SourcePosition> positions_;
  std::vector<journal::SourceProgress> progress_;
  std::vector<journal::Reminder> reminders_;
};

}  // namespace shoal::sim::event_time
