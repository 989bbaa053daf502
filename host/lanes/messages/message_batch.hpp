#pragma once
// MessageBatch: envelopes for one lane, handed over as one. The unit in which lanes and other threads send
// messages: one place in the inbox and at most one wake-up each, however many envelopes it has.
//
// Owned by whoever holds it; moves from thread to thread.

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "host/lanes/messages/envelope.hpp"
#include "shoal/base/result.hpp"

namespace shoal::lanes {

// The answer of an entity.
struct Reply {
  shoal_status status = SHOAL_STATUS_OK;
  shoal_codec codec = SHOAL_CODEC_BYTES;
  std::string body;  // of another status than OK: the reason
};

// Called once, on a lane.
using OnReply = std::function<void(Result<Reply>)>;

// What a lane of another host gets back for its messages.
struct Credit {
  std::uint32_t bytes = 0;  // of the envelopes that have been taken: that is room
  std::uint32_t tells = 0;  // the plain tells that have ended

  void add(const Envelope& message) {
    bytes += message.size();
    if (message.is_plain_tell()) ++tells;
  }
};

struct MessageBatch {
  MessageBatch() = default;
  explicit MessageBatch(std::size_t bytes_expected) : envelopes(bytes_expected) {}

  EnvelopeBuffer envelopes;
  std::vector<OnReply> callbacks;  // of asks from outside the lanes: ReplyAddress::callback_lane
  LaneAddress from;                // of a parcel from another host; else nobody
  Credit credit;                   // of such a parcel
  std::uint32_t messages = 0;      // likewise
  bool has_waited = false;         // its envelopes have, for their shard

  bool empty() const { return envelopes.empty(); }
  std::size_t bytes() const { return envelopes.bytes(); }
  void clear() {
    envelopes.clear();
    callbacks.clear();
    from = {};
    credit = {};
    messages = 0;
    has_waited = false;
  }
};

}  // namespace shoal::lanes
