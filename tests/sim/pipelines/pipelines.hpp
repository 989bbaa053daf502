#pragma once
// Pipelines: the clients of a run with pipelines. They write records, send requests and repeat them, and
// show the oracle all that happens. There is one at a time, since it listens to the module's log.

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "host/engine/context/lane_options.hpp"
#include "host/engine/messages/message.hpp"
#include "host/modules/registry.hpp"
#include "tests/sim/pipelines/pipeline_maker.hpp"

namespace shoal::sim::pipelines {

// A log has to take records of this size for a flood.
inline constexpr std::size_t flood_record_bytes = 512 * 1024;

// With the module "stages", loaded once.
const modules::Registry& stage_modules();
// Sends the dead letters of all its types to that output.
engine::DeadLetterRoutes routes_to(engine::OutputIndex output);

// One incarnation of a host, as a client sees it.
struct Gateway {
  enum class State : std::uint8_t { steady, leaving, gone };

  // Fills in the deadline. False where the host refuses the message.
  std::function<bool(engine::Message& message, std::int64_t timeout_ms)> put;
  std::function<State()> state;  // also after the host has gone
};

class Pipelines {
 public:
  struct Options {
    Chance* chance = nullptr;
    MemoryTopics* topics = nullptr;
    std::string topic_suffix;  // behind the name of a type
    std::uint32_t shard_count = 0;
    PipelineOracle::Options oracle;
    std::function<void(const std::string&)> trace;
  };
  explicit Pipelines(Options options);
  ~Pipelines();
  Pipelines(const Pipelines&) = delete;
  Pipelines& operator=(const Pipelines&) = delete;

  PipelineOracle& oracle() { return oracle_; }
  std::uint64_t answers() const { return answers_; }

  void draw_retrying_asks() { maker_.draw_retrying_asks(); }
  void draw_no_failures() { maker_.draw_no_failures(); }
  // Each durable entity's producer begins to use that many partitions at some later record.
  void grow_topics(std::int32_t partition_count) { grown_count_ = partition_count; }
  void add_record() { append(maker_.record()); }
  // A new request, or one more attempt of a request with a key.
  void send_request(const Gateway& gateway);
  void flood(const PipelineMaker::Flood& flood) { append(maker_.flood(flood)); }
  // Floods along a chain or around a cycle of one to three entities.
  void draw_floods();

  // --- in quiet
  // Empty where all has happened that has to.
  std::string unfinished() const;
  // Asks each durable entity for its history, which is then unfinished until it has come.
  void read_histories(const Gateway& gateway);
  void check() { oracle_.check(histories_); }

 private:
  struct Partition {
    std::vector<StepNumber> records;  // by offset
    std::int64_t committed = 0;       // the highest
  };

  void append(StepNumber record);
  void attempt(const Gateway& gateway, StepNumber request);
  void committed(const MemoryTopics::PartitionKey& key, std::int64_t next);

  Options options_;
  PipelineOracle oracle_{options_.oracle};
  PipelineMaker maker_{oracle_, *options_.chance, options_.shard_count};
  std::map<MemoryTopics::PartitionKey, Partition> partitions_;
  std::int32_t grown_count_ = 0;
  std::map<std::string, std::int32_t> grown_partitions_;  // by entity
  std::vector<StepNumber> keyed_;
  std::map<std::uint64_t, std::pair<StepNumber, Gateway>> open_;  // attempts, by their number
  std::uint64_t attempt_count_ = 0;
  std::uint64_t answers_ = 0;
  std::set<std::string> unread_;
  std::map<std::string, std::string> histories_;
};

}  // namespace shoal::sim::pipelines
