#pragma once
// RowDrops erases the rows of collections that a module no longer declares, in bounded steps between turns.
// [lane]

#include <cstdint>
#include <map>
#include <string>
#include <tuple>

#include "host/engine/context/lane_part.hpp"
#include "host/engine/outputs/outflow.hpp"

namespace shoal::engine {

class RowDrops : public LanePart {
 public:
  RowDrops(LaneContext& ctx, Outflow& outflow) : ctx_(ctx), outflow_(outflow) {}

  // Covers the shards that are on this lane now. The work ends early if a shard closes, or if the type gets a
  // rollout other than number `rollout`, because that one may declare the collection again.
  void add(TypeNumber type, const std::string& collection, std::uint64_t rollout);
  bool run(LaneLoad) override { return !drops_.empty() && step(); }

 private:
  struct Drop {
    std::uint64_t rollout = 0;
    std::uint64_t hash_min = 0;  // the entities with lower hashes are done
  };

  bool step();
  bool drop_some(Shard& shard, const std::string& prefix, Drop& drop);

  LaneContext& ctx_;
  Outflow& outflow_;
  std::map<std::tuple<TypeNumber, ShardId, std::string>, Drop> drops_;  // the text is the keys' prefix
};

}  // namespace shoal::engine
