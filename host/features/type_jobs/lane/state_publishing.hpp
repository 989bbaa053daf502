#pragma once
// StatePublishing emits the existing states of the types that publish their changes, in bounded steps between
// turns. A shard's progress is an annotation in its log. ../README.md has the rules. [lane]

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "host/engine/context/lane_part.hpp"
#include "host/engine/outputs/outflow.hpp"

namespace shoal::engine {

class StatePublishing : public LanePart {
 public:
  StatePublishing(LaneContext& ctx, Outflow& outflow) : ctx_(ctx), outflow_(outflow) {}

  // These three functions require an open, durable shard.
  // Starts at the shard's first entity. Fails with `refused` if the type publishes nothing, or the cluster's
  // version is too low, and with `unavailable` until the sink is known.
  Result<void> start(const Shard& shard);
  bool is_pending(const Shard& shard) const;
  // Why the shard cannot continue until an operator acts, or else empty.
  std::string obstacle(const Shard& shard) const;

  void tick() override;
  bool run(LaneLoad) override { return !jobs_.empty() && step(); }

 private:
  struct Job {
    std::int64_t due_ns = 0;  // on the steady clock
    std::string obstacle{};
  };

  const std::string* topic_of(const Shard& shard) const;
  void follow_topic(const Shard& shard);
  bool step();
  Result<void> publish_some(Shard& shard, const std::string& topic);

  LaneContext& ctx_;
  Outflow& outflow_;
  std::map<journal::LogShard, Job> jobs_;
  // The shards that have published before the log could say so. Raising the version repeats no output.
  std::set<journal::LogShard> published_earlier_;
};

}  // namespace shoal::engine
