#pragma once
// TimeReset takes the steps of `shoal source seek --to earliest --reset-state` for the whole pipeline (see
// host/features/repair/resetting.md). It repeats a step until each shard has confirmed it.

#include <cstdint>
#include <functional>
#include <map>
#include <memory>

#include "host/features/repair/lane/source_commands.hpp"
#include "tests/sim/lanes/event_time/time_bugs.hpp"

namespace shoal::sim::event_time {

class TimeReset {
 public:
  TimeReset(const TimeRun& run, std::size_t shard_count) : run_(run), shard_count_(shard_count) {}

  // Makes progress in one shard. Requires: the sources are paused, and the shard is open on this lane.
  void visit(engine::Lane& lane, const engine::ShardKey& key);
  bool has_ended() const { return step_ == Step::ended; }
  // The last error.
  const std::string& obstacle() const { return *obstacle_; }

 private:
  // `flush` is for the oracle, which must see all old outputs before the new ones.
  enum class Step : std::uint8_t { inspect, begin, drain, erase, drain_again, seek, finish, flush, ended };
  struct Attempt {
    std::int64_t expires_ms = 0;
    std::size_t unconfirmed = 0;
  };
  using Expect = std::function<engine::SourceCommands::Done()>;

  Result<void> take_step(engine::Lane& lane, const engine::ShardKey& key, const Expect& expect) const;
  Result<void> seek(engine::Lane& lane, const engine::ShardKey& key, const Expect& expect) const;

  const TimeRun& run_;
  const std::size_t shard_count_;
  Step step_ = Step::inspect;
  std::map<engine::ShardKey, std::shared_ptr<Attempt>> attempts_;  // at the current step
  std::shared_ptr<std::string> obstacle_ = std::make_shared<std::string>();
};

}  // namespace shoal::sim::event_time
