#include "tests/sim/lanes/event_time/time_bugs.hpp"

#include <algorithm>

#include "host/engine/partitions/partition_time.hpp"
#include "host/engine/turns/forwarded_record.hpp"

namespace shoal::sim::event_time {

using enum TimeBug;

std::vector<engine::LanePartition*> partitions_of(engine::Lane& lane, const TimePlan& plan) {
  std::vector<engine::LanePartition*> all;
  for (engine::SourceIndex source{0}; source.value < plan.topics.size(); ++source.value) {
    lane.with_source(source, [&all](engine::SourceReader& reader) {
      for (const auto& partition : reader.partitions()) {
        if (partition->time() != nullptr && partition->shard().is_open()) all.push_back(partition.get());
      }
    });
  }
  return all;
}

class TimeBugs::Log final : public journal::LaneLog {
 public:
  Log(TimeBugs& bugs, std::unique_ptr<journal::LaneLog> log) : bugs_(bugs), log_(std::move(log)) {}

  journal::Sequence append(journal::LogShard shard, const journal::RecordBody& body) override {
    journal::RecordBody spoiled = body;
    bugs_.spoil(*bugs_.lane_->find_shard(shard.type, shard.shard), spoiled);
    return log_->append(shard, spoiled);
  }

  void claim(journal::ClaimRequest request) override { log_->claim(std::move(request)); }
  void read(journal::LogShard shard, journal::ReadFrom from) override { log_->read(shard, std::move(from)); }
  void give_back(const journal::ReadChunk& chunk) override { log_->give_back(chunk); }
  void submit() override { log_->submit(); }
  bool has_capacity() const override { return log_->has_capacity(); }
  std::size_t record_bytes_max() const override { return log_->record_bytes_max(); }
  std::string bookmark(journal::LogShard shard) const override { return log_->bookmark(shard); }
  std::uint64_t retained_bytes(journal::LogShard shard) const override { return log_->retained_bytes(shard); }
  journal::LogFollower* follower() override { return log_->follower(); }
  void close(journal::LogShard shard) override { log_->close(shard); }
  bool poll(journal::LogListener& listener) override { return log_->poll(listener); }

 private:
  TimeBugs& bugs_;
  std::unique_ptr<journal::LaneLog> log_;
};

std::unique_ptr<journal::LaneLog> TimeBugs::wrap(std::unique_ptr<journal::LaneLog> log) {
  if (run_.has(none)) return log;
  return std::make_unique<Log>(*this, std::move(log));
}

void TimeBugs::begin_round(engine::Lane& lane) {
  lane_ = &lane;
  if (run_.has(fires_at_equal)) {
    lane.for_each_shard(type_of(1), [](engine::Shard& shard) {
      if (shard.is_open()) shard.wakeups().set_watermark(shard.journal()->watermarks().input_ms() + 1);
    });
  }
  if (run_.has(gate_waits_for_paused)) {
    for (engine::LanePartition* partition : partitions_of(lane, run_.plan)) partition->admit_until(INT64_MIN);
  }
  if (!run_.has(holds_slowest)) return;
  for (const engine::LanePartition* partition : partitions_of(lane, run_.plan)) {
    engine::ShardWatermarks& known = partition->shard().journal()->watermarks();
    if (partition->time()->alignment().oldest_ms() == known.pipeline_ms())
      known.set_pipeline({known.pipeline_ms() - 1, known.is_memory_full()});
  }
}

std::int64_t TimeBugs::time_of(std::size_t index) {
  const Input& input = run_.plan.inputs.at(index);
  consumed_.insert(index);
  for (const engine::LanePartition* partition : partitions_of(*lane_, run_.plan)) {
    const engine::PartitionPlan& plan = partition->plan();
    if (plan.topic != run_.plan.topics[input.topic].name || plan.partition.value != input.partition) continue;
    engine::ShardJournal& journal = *partition->shard().journal();
    const auto* logged = journal.positions().find(partition->source_number(), plan.partition);
    if (run_.has(skips_replayed_times) && logged != nullptr && logged->holds(Offset{input.offset})) return 0;
    engine::PartitionWatermark& watermark = partition->time()->watermark();
    if (run_.has(late_by_pipeline_watermark))
      watermark.restart(watermark.finished_below(), journal.watermarks().input_ms());
  }
  return input.time_ms;
}

std::int64_t TimeBugs::watermark_of(const shoal_turn& turn, std::size_t stage) const {
  if (!run_.has(tell_omits_watermark) || turn.record != nullptr) return turn.watermark_ms;
  return lane_->find_shard(type_of(stage), ShardId{turn.shard})->journal()->watermarks().input_ms();
}

bool TimeBugs::is_late_at_receiver(const Input& input) const {
  if (!run_.has(late_at_receiver)) return false;
  return std::ranges::any_of(partitions_of(*lane_, run_.plan), [&input](const engine::LanePartition* own) {
    return own->shard().id().value == input.key % own->shard().placement().shard_count() &&
           own->plan().partition.value != input.partition && input.time_ms < own->watermark_ms();
  });
}

void TimeBugs::spoil(const engine::Shard& shard, journal::RecordBody& body) {
  if (auto* states = std::get_if<journal::States>(&body)) spoil_positions(states->effects);
  if (auto* part = std::get_if<journal::CheckpointPart>(&body)) spoil_checkpoint(*part);
  auto* next = std::get_if<journal::Watermarks>(&body);
  if (next == nullptr) return;
  engine::ShardJournal& journal = *shard.journal();
  const bool is_repeated = journal.watermarks().sequence() <= journal.appended();
  if (is_repeated) {
    if (run_.has(checkpoint_omits_watermarks)) body = journal::Renew{};
    return;
  }
  next->output_ms = std::max(next->output_ms, output_ms(journal));
  next->partitions_ms = std::max(next->partitions_ms, partitions_ms(shard));
  journal.watermarks().replay(*next);
  if (run_.has(publishes_uncommitted)) publish_({shard.type_number(), shard.id(), *next});
}

void TimeBugs::spoil_positions(journal::Effects& effects) {
  if (!run_.has(logs_newest_watermark)) return;
  positions_.assign(effects.sources.begin(), effects.sources.end());
  for (const engine::LanePartition* partition : partitions_of(*lane_, run_.plan)) {
    for (journal::SourcePosition& position : positions_) {
      if (position.offset == journal::watermark_offset && position.source == partition->source_number() &&
          position.partition == partition->plan().partition.value)
        position.timestamp_ms = partition->time()->watermark().newest_ms();
    }
  }
  effects.sources = positions_;
}

void TimeBugs::spoil_checkpoint(journal::CheckpointPart& part) {
  reminders_.assign(part.reminders.begin(), part.reminders.end());
  progress_.assign(part.sources.begin(), part.sources.end());
  if (run_.has(checkpoint_omits_alarms))
    std::erase_if(reminders_, [](const auto& one) { return !one.is_row(); });
  if (run_.has(checkpoint_omits_partitions))
    std::erase_if(progress_, [](const auto& one) { return one.last.offset == journal::watermark_offset; });
  part.reminders = reminders_;
  part.sources = progress_;
}

std::int64_t TimeBugs::output_ms(engine::ShardJournal& journal) const {
  std::int64_t least_ms = journal.watermarks().input_ms();
  if (const auto alarm = journal.reminders().earliest_alarm(); alarm && !run_.has(ignores_alarms))
    least_ms = std::min(least_ms, alarm->time_ms);
  if (const auto ask = journal.asks().earliest(); ask && !run_.has(ignores_asks))
    least_ms = std::min(least_ms, ask->behind.watermark_ms(ask->event_time_ms));
  for (const auto& [target, window] : journal.tells().windows().all()) {
    if (!window.forwards() && !run_.has(ignores_unacknowledged))
      least_ms = std::min(least_ms, window.queue.earliest_ms());
  }
  return least_ms;
}

// Only a shard with one partition, in a topic that does not grow, is affected.
std::int64_t TimeBugs::partitions_ms(const engine::Shard& shard) const {
  const Topic& topic = run_.plan.topics.front();
  if (run_.plan.topics.size() > 1 || topic.grown_count > topic.partition_count) return engine::no_watermark;
  for (engine::LanePartition* partition : partitions_of(*lane_, run_.plan)) {
    if (&partition->shard() != &shard) continue;
    const engine::PartitionWatermark& own = partition->time()->watermark();
    return std::min(run_.has(ignores_waiting_records) ? own.newest_ms() : own.at_ms(own.finished_below()),
                    forwarded_ms(shard));
  }
  return engine::no_watermark;
}

std::int64_t TimeBugs::forwarded_ms(const engine::Shard& shard) const {
  std::int64_t least_ms = INT64_MAX;
  for (const auto& [target, window] : shard.tells().windows().all()) {
    for (std::size_t at = 0; window.forwards() && at < window.queue.size(); ++at) {
      const engine::ForwardedRecord forwarded(window.queue.at(at).body.value_or(""));
      const std::size_t index = std::stoul(std::string(to_view(forwarded.record().value)));
      if (run_.has(ignores_forwarded) || (run_.has(holds_by_oldest_time) && at > 0) ||
          (run_.has(forgets_forwarded) && !consumed_.contains(index)))
        continue;
      const Input& input = run_.plan.inputs.at(index);
      least_ms = std::min(least_ms, run_.has(holds_by_timestamp) ? input.timestamp_ms : input.time_ms);
    }
  }
  return least_ms;
}

}  // namespace shoal::sim::event_time
