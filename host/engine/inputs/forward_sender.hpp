#pragma once
// ForwardSender sends a consumed Kafka record to its entity's shard, if it must not run where it was read.
// See
// ../forwarding.md.
//
// One lane owns and uses the object.

#include <cstddef>
#include <cstdint>
#include <string>

#include "host/engine/inputs/lane_sources.hpp"

namespace shoal::engine {

class ForwardSender {
 public:
  struct Consumed {
    const SourcePlan& source;
    LanePartition& partition;
    const modules::MessageType& message;
    const shoal_record& record;
    std::uint64_t hash;  // of its entity's id
  };
  enum class Outcome : std::uint8_t {
    stays,      // it is not a record to forward
    sent,       // it finishes, and its tell leaves, when the batch is committed
    postponed,  // it has to be read again
    oversized,  // it cannot be forwarded; see `why_oversized`
  };

  ForwardSender(LaneContext& ctx, LaneSources& sources) : ctx_(ctx), sources_(sources) {}

  Outcome send(const Consumed& consumed);
  // Requires: the last `send` has returned `oversized` for this record.
  std::string why_oversized(const Consumed& consumed) const;

 private:
  void stage(const Consumed& consumed, ShardId receiver);

  LaneContext& ctx_;
  LaneSources& sources_;
  std::string body_;  // a reused buffer
};

}  // namespace shoal::engine
