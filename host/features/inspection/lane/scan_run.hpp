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

class IndexRun;
class LaneListing;

class ScanRun : public LanePart {
 public:
  static constexpr std::size_t jobs_max = 64;

  // Runs a listing until it needs the store, or has ended and all that it has seen is committed.
  struct Job {
    std::shared_ptr<LaneListing> listing;
    std::function<void(Result<void>)> done;
  };

  ScanRun(LaneContext& ctx, Outflow& outflow, IndexRun& indexes)
      : ctx_(ctx), outflow_(outflow), indexes_(indexes) {}

  // The job fails like LaneListing::step, or with `overloaded` if the lane has `jobs_max` of them.
  void add(Job job);
  // Returns false if there was nothing to do.
  bool run(LaneLoad load) override { return !jobs_.empty() && run_slice(load); }
  void stop() override;

 private:
  bool run_slice(LaneLoad load);
  void await_commits(Job job);

  LaneContext& ctx_;
  Outflow& outflow_;
  IndexRun& indexes_;
  std::deque<Job> jobs_;
};

}  // namespace shoal::engine
