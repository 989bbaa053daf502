#pragma once
// A MessageBatch holds envelopes (serialized messages) that are addressed to one lane. Lanes and other
// threads send messages in batches, because a whole batch costs the receiving lane only one inbox entry and
// at most one wake-up.
//
// A batch has one owner at a time, and moves between threads.

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "host/engine/messages/envelope.hpp"
#include "shoal/base/result.hpp"

namespace shoal::engine {

// An entity's reply to an ask.
struct Reply {
  shoal_status status = SHOAL_STATUS_OK;
  shoal_codec codec = SHOAL_CODEC_BYTES;
  std::string body;  // holds the error text if the status is not OK
};

// Receives the result of an ask. The callback is called once, on a lane.
using OnReply = std::function<void(Result<Reply>)>;

// The flow-control credit that is returned to a lane on another host for the messages that it has sent here.
struct Credit {
  std::uint32_t bytes = 0;  // the total size of the consumed envelopes; the sender may send that much more
  std::uint32_t tells = 0;  // how many plain (not retransmitted) tells have been handled

  void add(const Envelope& message) {
    bytes += message.size();
    if (message.is_plain_tell()) ++tells;
  }
};

struct MessageBatch {
  MessageBatch() = default;
  explicit MessageBatch(std::size_t bytes_expected) : envelopes(bytes_expected) {}

  EnvelopeBuffer envelopes;
  // The callbacks of asks from callers that are not entities; see ReplyAddress::callback_lane.
  std::vector<OnReply> callbacks;
  LaneAddress from;            // the sending lane; set only if the batch comes from another host
  Credit credit;               // set only if the batch comes from another host
  std::uint32_t messages = 0;  // the number of messages; set only if the batch comes from another host
  // True if the envelopes were set aside earlier, because their shard could not take them.
  bool has_waited = false;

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

}  // namespace shoal::engine
