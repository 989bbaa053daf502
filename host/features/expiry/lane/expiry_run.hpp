#pragma once
// ExpiryRun schedules the erasure of expired entities (see ../README.md). Each tick decides, for each
// shard of a type with `erase_after`, which entities have expired, and how many to examine. The rounds until
// the next tick do that work in bounded steps, so expiry keeps up with any rate at which turns create
// entities.
//
// One lane owns and uses the object.

#include <cstdint>
#include <map>
#include <vector>

#include "host/engine/context/lane_part.hpp"
#include "host/engine/inputs/lane_sources.hpp"
#include "host/engine/outputs/outflow.hpp"
#include "host/features/expiry/lane/expiry_clock.hpp"
#include "host/features/expiry/lane/input_report.hpp"

namespace shoal::engine {

class ExpiryRun : public LanePart {
 public:
  ExpiryRun(LaneContext& ctx, Outflow& outflow, const LaneSources& sources)
      : ctx_(ctx), outflow_(outflow), sources_(sources) {}

  // Describes the backlog of all types on this lane, and notes their receivers in their shards' logs.
  InputReport report() const;
  // Sets the Unix time before which all input that can reach the type has run.
  void set_horizon(TypeNumber type, std::int64_t unix_ms) { horizons_ms_[type] = unix_ms; }
  void tick() override;
  // Takes one step in each shard that has work. Returns false if it has done nothing.
  bool run(LaneLoad) override { return !jobs_.empty() && run_jobs(); }
  void forget(TypeNumber type) override {
    clocks_.erase(type);
    std::erase_if(jobs_, [type](const Job& job) { return job.type == type; });
  }

 private:
  struct Job {
    TypeNumber type;
    ShardId shard;
    Expiry::Sweep sweep;
  };

  void plan(const LaneType& type);
  std::int64_t finished_until_ms(const LaneType& type, const Shard& shard, std::int64_t now_ms) const;
  bool run_jobs();

  LaneContext& ctx_;
  Outflow& outflow_;
  const LaneSources& sources_;
  std::map<TypeNumber, std::int64_t> horizons_ms_;
  std::map<TypeNumber, ExpiryClock> clocks_;
  std::uint64_t ticks_ = 0;
  std::vector<Job> jobs_;  // at most one for each shard
};

}  // namespace shoal::engine
