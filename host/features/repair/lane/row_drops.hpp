#pragma once
// RowDrops erases the rows of collections that a module no longer declares, in bounded steps between turns.
// [lane]

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <tuple>

#include "host/engine/context/lane_part.hpp"
#include "host/engine/outputs/outflow.hpp"

namespace shoal::engine {

class RowDrops : public LanePart {
 public:
  RowDrops(LaneContext& ctx, Outflow& outflow) : ctx_(ctx), outflow_(outflow) {}

  // Marks the collection as being dropped in the logs of the type's open shards. `resume` does the work.
  void add(TypeNumber type, const std::string& collection) const;
  // Works on the shards that have the mark. It stops if a shard closes, or if the type gets a rollout other
  // than number `rollout`, because that one may declare the collection again.
  void resume(TypeNumber type, const std::string& collection, std::uint64_t rollout);
  // Removes the mark.
  void cancel(TypeNumber type, const std::string& collection) const;
  bool run(LaneLoad) override { return !drops_.empty() && step(); }

 private:
  struct Drop {
    std::uint64_t rollout = 0;
    std::uint64_t ownership = 0;  // uncommitted erasures are lost with it
    std::uint64_t hash_min = 0;   // the entities with lower hashes are done
  };

  void for_each_log(TypeNumber type, const std::function<void(ShardJournal&)>& visit) const;
  bool step();
  bool drop_some(Shard& shard, const std::string& prefix, Drop& drop);

  LaneContext& ctx_;
  Outflow& outflow_;
  std::map<std::tuple<TypeNumber, ShardId, std::string>, Drop> drops_;  // the text is the keys' prefix
};

}  // namespace shoal::engine
