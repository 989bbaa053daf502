#pragma once
// ScanRun advances the listings of a lane's entities by one short time slice per round, so that records and
// messages hardly wait for them. The lane owns it. [lane]

#include <cstddef>
#include <deque>
#include <functional>
#include <memory>

#include "host/engine/context/lane_part.hpp"
#include "host/engine/outputs/outflow.hpp"

namespace shoal::engine {

class EntityScan;

class ScanRun : public LanePart {
 public:
  static constexpr std::size_t jobs_max = 16;

  // One pass of a scan. After the last pass, `done` waits until all that the scan has seen is committed.
  struct Job {
    TypeNumber type;
    ShardId shard;
    std::shared_ptr<EntityScan> scan;
    std::function<void(Result<void>)> done;
  };

  ScanRun(LaneContext& ctx, Outflow& outflow) : ctx_(ctx), outflow_(outflow) {}

  // The job fails like EntityScan::step, or with `overloaded` if the lane has `jobs_max` of them.
  void add(Job job);
  // Returns false if there was nothing to do.
  bool run(LaneLoad) override { return !jobs_.empty() && run_slice(); }
  void stop() override;

 private:
  bool run_slice();

  LaneContext& ctx_;
  Outflow& outflow_;
  std::deque<Job> jobs_;
};

}  // namespace shoal::engine
