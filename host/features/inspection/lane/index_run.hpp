#pragma once
// IndexRun maintains the indexes of a lane's shards in short time slices. While entities change, it takes
// only a small share of the lane's time. The lane owns it. [lane]

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>

#include "host/engine/context/lane_part.hpp"
#include "host/engine/remote/routes.hpp"
#include "host/features/inspection/lane/shard_index.hpp"

namespace shoal::engine {

class IndexRun : public LanePart {
 public:
  explicit IndexRun(LaneContext& ctx) : ctx_(ctx) {}

  // See ShardIndex::stale_ids. Also returns nullopt if the shard has no index.
  std::optional<std::string> stale_ids(Shard& shard);

  bool run(LaneLoad load) override { return !due_.empty() && run_slice(load); }
  void tick() override;
  std::optional<std::int64_t> next_due_ns() const override {
    return due_.empty() ? std::nullopt : std::optional(resume_ns_);
  }
  void release(const Shard& shard) override { indexes_.erase({shard.type_number(), shard.id()}); }

 private:
  // Returns null unless the shard has an index that can be maintained now.
  ShardIndex* find(Shard& shard, const TypePolicy& policy);
  bool run_slice(LaneLoad load);
  std::uint64_t count_abandoned(TypeNumber type) const;

  LaneContext& ctx_;
  std::map<ShardKey, ShardIndex> indexes_;
  std::deque<ShardKey> due_;
  std::int64_t resume_ns_ = 0;
  std::uint64_t log_bytes_ = 0;  // of the indexed shards, at the last tick
  bool is_quiet_ = false;        // they have not grown since the tick before
  bool is_building_ = false;
  bool is_behind_ = false;
};

}  // namespace shoal::engine
