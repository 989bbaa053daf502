#pragma once
// ReplicaHomes answers the pulls for the replicated shards of one lane. A pull without news waits for a
// change, as a long poll does. Only that lane, which owns the object, uses it.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <vector>

#include "host/engine/context/lane_part.hpp"
#include "host/engine/inputs/message_run.hpp"
#include "host/engine/replicas/pull_wire.hpp"

namespace shoal::engine {

inline constexpr std::int64_t pull_wait_ns = 1'000 * ns_per_ms;

class ReplicaHomes : public LanePart {
 public:
  ReplicaHomes(LaneContext& ctx, Outflow& outflow, MessageRun& messages) : ctx_(ctx), outflow_(outflow) {
    messages.serve(pull_message, std::bind_front(&ReplicaHomes::add, this));
  }

  // Answers the pulls that have news. Returns false if there was nothing to do.
  bool run(LaneLoad) override { return !waiting_.empty() && answer_news(); }
  // Ends the pulls that have waited long enough, or whose shard has stopped.
  void tick() override;
  // Ends the pulls of a shard that is about to close, so that their hosts turn to its next home.
  void release(const Shard& shard) override;

 private:
  struct Waiting {
    Pull pull;
    ReplyAddress asker;
    std::int64_t until_ns;
  };

  void add(const Shard& shard, const Envelope& pull);
  bool answer_news();
  void end(const Waiting& waiting, const Shard* shard) const;

  LaneContext& ctx_;
  Outflow& outflow_;
  std::map<ShardKey, std::vector<Waiting>> waiting_;
};

}  // namespace shoal::engine
