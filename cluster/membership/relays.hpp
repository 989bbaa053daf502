#pragma once
// Relays tracks the indirect probes that this node performs for other nodes, as in SWIM. The requesting node
// gets the ack, or a nack shortly before its own deadline. Beyond `relays_max` probes, a request is ignored,
// so the requesting node gets no answer from this node.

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
    std::uint32_t asked_sequence;  // the sequence number in the request
    std::uint32_t sequence;        // the sequence number of this node's own ping
    Uid subject;
    std::int64_t nack_ms;
  };

  // Returns the sequence number for the ping to the subject, or nullopt if the limit is reached.
  std::optional<std::uint32_t> add(Uid asker, std::uint32_t asked_sequence, Uid subject,
                                   std::int64_t nack_ms) {
    if (relays_.size() == relays_max) return std::nullopt;
    // The highest bit distinguishes these pings from the failure detector's own probes, which are numbered
    // from 1.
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
