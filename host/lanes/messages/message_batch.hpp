#pragma once
// MessageBatch: envelopes for one lane. Lanes and other threads send messages in batches, each of which costs
// one inbox entry and at most one wake-up.
//
// A batch has one owner at a time, and moves between threads.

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
  std::string body;  // the error text, unless the status is OK
};

// Called once, on a lane.
using OnReply = std::function<void(Result<Reply>)>;

// The flow-control credit that a lane of another host receives for its messages.
struct Credit {
  std::uint32_t bytes = 0;  // of consumed envelopes; frees the sender's window
  std::uint32_t tells = 0;  // the plain tells that have completed

  void add(const Envelope& message) {
    bytes += message.size();
    if (message.is_plain_tell()) ++tells;
  }
};

struct MessageBatch {
  MessageBatch() = default;
  explicit MessageBatch(std::size_t bytes_expected) : envelopes(bytes_expected) {}

  EnvelopeBuffer envelopes;
  std::vector<OnReply> callbacks;  // for external asks: ReplyAddress::callback_lane
  LaneAddress from;                // set only for a batch from another host
  Credit credit;                   // likewise
  std::uint32_t messages = 0;      // likewise
  bool has_waited = false;         // its envelopes have waited for their shard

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
