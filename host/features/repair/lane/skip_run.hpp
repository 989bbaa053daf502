#pragma once
// SkipRun finds the blockages of a lane's shards, and skips them for an operator (see ../skipping.md).
//
// It keeps no state between two requests. [lane]

#include <functional>
#include <optional>
#include <vector>

#include "host/engine/context/lane_part.hpp"
#include "host/features/repair/lane/skip_scope.hpp"

namespace shoal::engine {

class SkipRun : public LanePart {
 public:
  // The argument is nullopt if the shard is not open on this lane, or has not confirmed the outcome. The
  // request may then be repeated.
  using Done = std::function<void(std::optional<SkipProgress>)>;

  SkipRun(LaneContext& ctx, Outflow& outflow, LaneSources& sources, ReplyRun& replies)
      : ctx_(ctx), outflow_(outflow), sources_(sources), replies_(replies) {}

  std::vector<Blockage> find(TypeNumber type, BlockageSearch search) const;
  // Updates TypeCounters::blockages.
  void tick() override;
  // Changes nothing. Returns nullopt if the shard is not open on this lane.
  std::optional<SkipProgress> inspect(TypeNumber type, const BlockageName& name) const;
  // Skips a bounded part of the named work, and calls `done` when the shard's log has committed that. Repeat
  // the call until nothing remains.
  void skip(TypeNumber type, const BlockageName& name, const Done& done) const;

 private:
  Shard* find_open(TypeNumber type, ShardId shard) const;
  SkipScope scope_of(Shard& shard) const { return {ctx_, outflow_, sources_, replies_, shard}; }

  LaneContext& ctx_;
  Outflow& outflow_;
  LaneSources& sources_;
  ReplyRun& replies_;
};

}  // namespace shoal::engine
