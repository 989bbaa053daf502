#pragma once
// TimePlan holds what a seed chooses before a run begins: the pipeline's settings, its input, and the outputs
// that a batch calculation gives for that input. Times are Unix milliseconds.

#include <array>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "host/config/config.hpp"
#include "tests/sim/journal/chance.hpp"

namespace shoal::sim::event_time {

// The body of a tell that passes on an input is its index plus this, which exceeds every `next_value`.
inline constexpr std::uint64_t passed_input = 2'000'000;

// An entity type that sums values in tumbling windows. An id is a key, whose shard is `key % shard_count`.
struct Stage {
  std::int64_t window_end_ms(std::int64_t time_ms) const { return (time_ms / window_ms + 1) * window_ms; }

  const char* name;
  std::uint32_t shard_count;
  std::uint32_t key_count;
  std::int64_t window_ms;
};
inline constexpr std::array<Stage, 3> stages{
    {{"first", 3, 6, 400}, {"second", 2, 4, 400}, {"third", 1, 1, 800}}};

inline constexpr std::int64_t start_ms = 1'000'000;

// What a stage emits for a window.
std::string result_text(std::size_t stage, std::uint64_t key, std::int64_t end_ms, std::uint64_t sum);
// What it tells the next stage. The function is not linear, so two halves of a window give another result.
inline std::uint64_t next_value(std::uint64_t sum) { return sum * sum % 1'000'003; }

// The only topic of the source with the same name.
struct Topic {
  std::string name;
  std::size_t stage = 0;
  std::uint32_t partition_count = 0;
  std::uint32_t grown_count = 0;
};

// A Kafka record. Its body, and the value that it adds to its window, is its index in TimePlan::inputs.
struct Input {
  std::size_t topic = 0;
  std::int32_t partition = 0;
  std::int64_t offset = 0;
  std::uint64_t key = 0;
  std::int64_t written_ms = 0;  // the broker gets it at this time, or else after the outage
  std::int64_t timestamp_ms = 0;
  std::int64_t time_ms = 0;
  std::int64_t watermark_ms = 0;               // by which it is judged
  bool is_ignored = false;                     // its turn does nothing
  std::size_t stage = 0;                       // each earlier stage passes it on
  std::optional<std::size_t> stashed_until{};  // it is stashed until that input has run
};

class TimePlan {
 public:
  explicit TimePlan(Chance& chance);

  bool is_broker_down(std::int64_t now_ms) const { return now_ms >= outage_ms && now_ms < outage_end_ms; }
  std::string text() const;

  config::SourceTime time;
  bool forwards;
  bool orders_by_timestamp;  // the partitions are merged
  bool asks;                 // a window's result is sent on the reply to an ask
  bool stashes;
  bool has_standbys;
  bool has_kafka_log;
  bool has_tight_memory;
  bool evicts;
  std::uint64_t ahead_records_max;
  std::size_t waiting_bytes_max;
  std::size_t checkpoint_bytes;
  std::uint64_t steps_a_fault;
  std::int64_t growth_ms;
  bool takes_behind;  // a stage accepts input behind the watermark while its window is open
  std::int64_t outage_ms = 0;
  std::int64_t outage_end_ms = 0;
  std::vector<Topic> topics;
  std::vector<Input> inputs;  // those of a partition are adjacent, and in order
  // The results of all windows, and "REASON INDEX" for each input that is late or has no time.
  std::set<std::string> outputs;

 private:
  std::uint64_t key_at(const Input& input, std::size_t stage) const;
  void write_partition(Chance& chance, std::size_t topic, std::uint32_t partition);
  std::vector<std::size_t> judge_inputs();
  void sum_windows(const std::vector<std::size_t>& punctual);
  void choose_stashes(Chance& chance, const std::vector<std::size_t>& punctual);
};

// Returns a duration below `end_ms`.
inline std::int64_t draw_ms(Chance& chance, std::int64_t end_ms) {
  return static_cast<std::int64_t>(chance.below(static_cast<std::uint64_t>(end_ms)));
}

}  // namespace shoal::sim::event_time
