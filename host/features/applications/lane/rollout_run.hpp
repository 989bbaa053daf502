#pragma once
// RolloutRun applies rollouts to the entity types on one lane. A rollout replaces a module by switching
// entities from one generation (loaded module version) to another. The switching runs in slices of 200 µs:
// whenever the lane is idle, and for 5 % of the time while the lane is busy. entities/replacement/README.md
// describes the rules.
//
// Only that lane, which owns the object, uses it.

#include <cstdint>
#include <deque>
#include <map>
#include <memory>

#include "host/engine/context/lane_context.hpp"
#include "host/engine/context/lane_part.hpp"
#include "host/engine/inputs/blocking_run.hpp"
#include "host/engine/inputs/read_aheads.hpp"
#include "host/engine/outputs/outflow.hpp"

namespace shoal::engine {

class RolloutRun : public LanePart {
 public:
  RolloutRun(LaneContext& ctx, Outflow& outflow, BlockingRun& blocking, ReadAheads& read_aheads)
      : ctx_(ctx), outflow_(outflow), blocking_(blocking), read_aheads_(read_aheads) {}

  void roll_out(TypeNumber type, const std::shared_ptr<const modules::Rollout>& rollout,
                std::uint64_t number) override;
  // Runs a slice, if one is due. Returns false if it did nothing.
  bool run(LaneLoad load) override { return ctx_.is_switching && run_slice(load); }
  // Publishes the progress, and checks for delayed work that has become due.
  void tick() override;

 private:
  struct Numbered {
    std::shared_ptr<const modules::Rollout> rollout;
    std::uint64_t number;
  };
  struct Following {
    std::uint64_t number = 0;  // the number of the rollout that is in effect
    // Rollouts that have to wait, because the first of them removes a generation that entities still use.
    std::deque<Numbered> pending;
    bool is_evicting = false;  // entities are being forced off that generation
  };

  void apply_pending(const LaneType& type, Following& following);
  void apply(const LaneType& type, const modules::Rollout& rollout);
  bool run_slice(LaneLoad load);
  ShardRollout::Outcome run_shard(Shard& shard, std::int64_t until_ns, std::uint32_t& steps_left);
  void show();
  RolloutProgress progress_of(const LaneType& type) const;

  LaneContext& ctx_;
  Outflow& outflow_;
  BlockingRun& blocking_;
  ReadAheads& read_aheads_;
  std::map<TypeNumber, Following> types_;
  std::int64_t busy_slice_ns_ = 0;  // when a busy lane may run its next slice
};

}  // namespace shoal::engine
