#pragma once
// Relays: the indirect probes that this node performs for others. The requester gets the ack, or a nack
// shortly before its own deadline. Bounds: beyond `relays_max` a request is ignored, which the requester sees
// as a silent mediator.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "cluster/member.hpp"

namespace shoal::cluster {

class Relays {
 public:
  static constexpr std::size_t relays_max = 64;

  struct Relay {
    Uid asker;
    std::uint32_t asked_sequence;  // the requester's
    std::uint32_t sequence;        // this node's
    Uid subject;
    std::int64_t nack_ms;
  };

  // Returns the sequence number for the ping to the subject, or nothing if the limit is reached.
  std::optional<std::uint32_t> add(Uid asker, std::uint32_t asked_sequence, Uid subject,
                                   std::int64_t nack_ms) {
    if (relays_.size() == relays_max) return std::nullopt;
    // The highest bit distinguishes these from the detector's own probes, which are numbered from 1.
    const std::uint32_t sequence = 0x80000000U | ++last_;
    relays_.push_back({asker, asked_sequence, sequence, subject, nack_ms});
    return sequence;
  }

  // Removes and returns the relay that an ack belongs to.
  std::optional<Relay> take(std::uint32_t sequence) {
    const auto found = std::find_if(relays_.begin(), relays_.end(),
                                    [&](const Relay& relay) { return relay.sequence == sequence; });
    if (found == relays_.end()) return std::nullopt;
    const Relay relay = *found;
    relays_.erase(found);
    return relay;
  }

  // Removes and returns a relay that has timed out.
  std::optional<Relay> take_due(std::int64_t now_ms) {
    const auto found = std::find_if(relays_.begin(), relays_.end(),
                                    [&](const Relay& relay) { return now_ms >= relay.nack_ms; });
    if (found == relays_.end()) return std::nullopt;
    return take(found->sequence);
  }

  std::int64_t wakeup_ms(std::int64_t otherwise_ms) const {
    for (const Relay& relay : relays_) otherwise_ms = std::min(otherwise_ms, relay.nack_ms);
    return otherwise_ms;
  }

 private:
  std::vector<Relay> relays_;
  std::uint32_t last_ = 0;
};

}  // namespace shoal::cluster
