#include "tests/sim/lanes/event_time/time_plan.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <map>

namespace shoal::sim::event_time {
namespace {

constexpr std::int64_t backlog_ms = 2'400;
constexpr std::int64_t input_end_ms = start_ms + 4'000;
constexpr std::int64_t delay_ms_max = 900;  // by which a partition's times are behind its timestamps
constexpr std::int64_t jitter_ms_max = 500;

}  // namespace

std::uint64_t TimePlan::key_at(const Input& input, std::size_t stage) const {
  std::uint64_t key = input.key;
  for (std::size_t next = topics[input.topic].stage + 1; next <= stage; ++next)
    key %= stages.at(next).key_count;
  return key;
}

std::string result_text(std::size_t stage, std::uint64_t key, std::int64_t end_ms, std::uint64_t sum) {
  return fmt::format("{}/{} until {}: {}", stages.at(stage).name, key, end_ms, sum);
}

TimePlan::TimePlan(Chance& chance)
    : forwards(!chance.once_in(3)),
      orders_by_timestamp(!chance.once_in(4)),
      asks(chance.once_in(2)),
      stashes(chance.once_in(4)),
      has_standbys(chance.once_in(2)),
      has_kafka_log(chance.once_in(2)),
      has_tight_memory(chance.once_in(4)),
      evicts(chance.once_in(3)),
      ahead_records_max(chance.once_in(2) ? 1 + chance.below(8) : 100'000),
      waiting_bytes_max(!stashes && chance.once_in(3) ? 600 : SIZE_MAX),
      checkpoint_bytes(chance.once_in(3) ? 100'000 : 300),
      steps_a_fault(20 + chance.below(100)),
      growth_ms(start_ms + draw_ms(chance, 3'000)),
      takes_behind(growth_ms % 4 != 0) {  // another draw would change the seeds that have found bugs
  time.kind = chance.once_in(3) ? config::RecordTime::timestamp : config::RecordTime::message;
  time.idle_partitions = config::IdlePartitions::clock;
  time.lateness_ms = 100 * draw_ms(chance, 4);
  if (chance.once_in(3)) time.late_records = config::LateRecords::run;
  if (chance.once_in(2)) time.idle_after_ms = delay_ms_max + jitter_ms_max;  // which makes no record late
  if (chance.once_in(4)) {
    outage_ms = start_ms + draw_ms(chance, 3'000);
    outage_end_ms = outage_ms + 3'000;
  }
  topics.push_back({"in"});
  if (chance.once_in(2)) topics.push_back({"more", chance.below(2)});
  for (std::size_t index = 0; index < topics.size(); ++index) {
    Topic& topic = topics[index];
    topic.partition_count = topic.grown_count = stages.at(topic.stage).shard_count;
    if (forwards) {
      topic.partition_count -= static_cast<std::uint32_t>(chance.below(2));
      topic.grown_count = topic.partition_count + static_cast<std::uint32_t>(chance.below(3));
    }
    for (std::uint32_t number = 0; number < topic.grown_count; ++number)
      write_partition(chance, index, number);
  }
  const std::vector<std::size_t> punctual = judge_inputs();
  sum_windows(punctual);
  if (stashes) choose_stashes(chance, punctual);
}

void TimePlan::write_partition(Chance& chance, std::size_t topic, std::uint32_t partition) {
  const Stage& stage = stages.at(topics[topic].stage);
  const bool is_new = partition >= topics[topic].partition_count;
  const std::int64_t delay_ms = draw_ms(chance, delay_ms_max);
  const std::int64_t gap_ms_max = chance.once_in(8) ? 10'000 : 150 + draw_ms(chance, 500);
  Input input{topic, static_cast<std::int32_t>(partition), 0, partition % stage.shard_count};
  input.written_ms = (is_new ? growth_ms : start_ms - backlog_ms) + draw_ms(chance, gap_ms_max);
  for (; input.written_ms < input_end_ms; input.written_ms += draw_ms(chance, gap_ms_max), ++input.offset) {
    input.key = chance.below(stage.key_count);
    if (!forwards) input.key = input.key - input.key % stage.shard_count + partition;
    input.time_ms = input.written_ms - delay_ms - draw_ms(chance, jitter_ms_max - 100);
    // Many times are equal to a watermark, or at the edge of a window.
    input.time_ms -= input.time_ms % 100 + draw_ms(chance, 2);
    if (is_new) input.time_ms = std::max(input.time_ms, growth_ms - time.lateness_ms);
    if (chance.once_in(50)) input.time_ms = -1;
    input.timestamp_ms = time.kind == config::RecordTime::message ? input.written_ms : input.time_ms;
    if (time.kind == config::RecordTime::message && chance.once_in(50))
      input.time_ms = std::min(input.timestamp_ms + 1'000, input_end_ms - 1);
    input.is_ignored = chance.once_in(8);
    input.stage = topics[topic].stage;
    if (takes_behind && input.written_ms % 2 == 0)
      input.stage += static_cast<std::size_t>(input.written_ms) % (stages.size() - input.stage);
    inputs.push_back(input);
  }
  if (time.idle_after_ms) return;
  input.written_ms = input.timestamp_ms = input.time_ms = input_end_ms + time.lateness_ms;
  input.is_ignored = true;
  inputs.push_back(input);  // closes the last windows
}

// Returns the indexes of the inputs that belong in windows.
std::vector<std::size_t> TimePlan::judge_inputs() {
  std::vector<std::size_t> punctual;
  std::int64_t watermark_ms = 0;
  for (std::size_t index = 0; index < inputs.size(); ++index) {
    Input& input = inputs[index];
    if (input.offset == 0) watermark_ms = 0;
    input.watermark_ms = watermark_ms;
    const bool is_open = takes_behind && !input.is_ignored &&
                         stages.at(input.stage).window_end_ms(input.time_ms) > watermark_ms;
    if (input.time_ms < 0 || (input.time_ms < watermark_ms && !is_open)) {
      const char* late = time.late_records == config::LateRecords::run ? "untimed" : "late";
      outputs.insert(fmt::format("{} {}", input.time_ms < 0 ? "no_time" : late, index));
    } else if (!input.is_ignored) {
      punctual.push_back(index);
    }
    watermark_ms = std::max(watermark_ms, std::min(input.time_ms, input.timestamp_ms) - time.lateness_ms);
  }
  return punctual;
}

void TimePlan::sum_windows(const std::vector<std::size_t>& punctual) {
  std::array<std::map<std::pair<std::uint64_t, std::int64_t>, std::uint64_t>, stages.size()> sums;
  const auto add = [&sums](std::size_t stage, std::uint64_t key, std::int64_t time_ms, std::uint64_t value) {
    sums.at(stage)[{key % stages.at(stage).key_count, stages.at(stage).window_end_ms(time_ms)}] += value;
  };
  for (const std::size_t index : punctual)
    add(inputs[index].stage, key_at(inputs[index], inputs[index].stage), inputs[index].time_ms, index);
  for (std::size_t stage = 0; stage < stages.size(); ++stage) {
    for (const auto& [window, sum] : sums[stage]) {
      outputs.insert(result_text(stage, window.first, window.second, sum));
      if (stage + 1 < stages.size()) add(stage + 1, window.first, window.second - 1, next_value(sum));
    }
  }
}

void TimePlan::choose_stashes(Chance& chance, const std::vector<std::size_t>& punctual) {
  for (auto at = punctual.begin(); at != punctual.end(); ++at) {
    Input& input = inputs[*at];
    const auto next = std::find_if(at + 1, punctual.end(), [&](std::size_t index) {
      return inputs[index].topic == input.topic && inputs[index].key == input.key;
    });
    if (next != punctual.end() && chance.once_in(10)) input.stashed_until = *next;
  }
}

std::string TimePlan::text() const {
  std::string text = fmt::format(
      "message time {}, lateness {}, idle {}, forwards {}, ordered {}, asks {}, stashes {}, behind {}, "
      "standbys {}, "
      "Kafka log {}, tight memory {}, evicts {}, ahead {}, waiting {}, growth {}, outage {}",
      time.kind == config::RecordTime::message, time.lateness_ms, time.idle_after_ms.has_value(), forwards,
      orders_by_timestamp, asks, stashes, takes_behind, has_standbys, has_kafka_log, has_tight_memory, evicts,
      ahead_records_max, waiting_bytes_max, growth_ms, outage_ms);
  for (const Topic& topic : topics)
    text += fmt::format(", {} to {} partitions for {}", topic.partition_count, topic.grown_count,
                        stages.at(topic.stage).name);
  return text;
}

}  // namespace shoal::sim::event_time
