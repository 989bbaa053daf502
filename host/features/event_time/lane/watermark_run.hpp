#pragma once
// WatermarkRun advances the watermarks of the timed shards of one lane. A *sweep* computes them and logs
// those that have risen. After the commit, they are published on the host's WatermarkBoard and sent to the
// other members. ../watermarks.md describes the protocol.
//
// Only that lane, which owns the object, uses it.

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "host/engine/context/lane_part.hpp"
#include "host/engine/counters/watermark_board.hpp"
#include "host/engine/inputs/lane_sources.hpp"
#include "host/engine/outputs/outflow.hpp"
#include "host/features/event_time/lane/growth_guard.hpp"

namespace shoal::engine {

class WatermarkRun : public LanePart {
 public:
  WatermarkRun(LaneContext& ctx, Outflow& outflow, LaneSources& sources)
      : ctx_(ctx), outflow_(outflow), sources_(sources) {}

  // Publishes and sweeps, as far as that is due. Any work of the lane may let a watermark rise.
  bool run(LaneLoad load) override {
    is_stale_ = is_stale_ || load == LaneLoad::busy;
    return is_on_ && advance();
  }
  // Updates the statuses on the board, and repeats the reports.
  void tick() override;
  std::optional<std::int64_t> next_due_ns() const override;

 private:
  struct TypeView;
  // Since when a pipeline with a stash and full memory has had this watermark.
  struct Stall {
    std::int64_t pipeline_ms = INT64_MIN;
    std::int64_t since_ns = 0;
  };

  bool advance();
  bool sweep(std::int64_t now_ns);
  bool sweep(const TypeView& view, Shard& shard);
  ShardWatermarks::Pipeline alignment_of(TypeNumber type, const TypeView& view, std::int64_t now_ns);
  TypeView view_of(const LaneType& type);
  void await_counts(const LaneType& type, TypeView& view);
  ShardTimeStatus status_of(const TypeView& view, const Shard& shard) const;
  WatermarkReport report_of(const Shard& shard) const;
  bool is_repeat_due();
  void publish(std::int64_t now_ns);
  void broadcast(std::int64_t now_ns);

  LaneContext& ctx_;
  Outflow& outflow_;
  LaneSources& sources_;
  WatermarkBoard::Table table_;  // the board's, as of `version_`
  std::uint64_t version_ = 0;
  std::vector<ShardKey> unpublished_;  // the shards to report once their watermarks are committed
  std::vector<WatermarkReport> reports_;
  std::map<TypeNumber, GrowthGuard> guards_;
  std::map<TypeNumber, Stall> stalls_;
  std::int64_t sweep_due_ns_ = 0;
  std::int64_t repeat_round_ = -1;
  std::int64_t unawaited_due_ns_ = 0;  // from then on, advances that nobody waits for are logged too
  bool has_posted_ = false;            // the board may have reports of this lane for the other members
  bool is_on_ = false;                 // the lane has a timed type
  bool is_stale_ = false;
};

}  // namespace shoal::engine
