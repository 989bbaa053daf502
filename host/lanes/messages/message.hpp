#pragma once
// Message: a tell or an ask from outside the lanes, before it is packed for its lane.

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include "host/lanes/messages/entity_ref.hpp"
#include "host/lanes/messages/message_batch.hpp"

namespace shoal::lanes {

struct Message {
  TypeNumber type;
  ShardId shard;
  std::string id;
  MessageNumber message;
  std::optional<std::string> body;  // in the message's codec; none: null
  std::string traceparent;
  std::string request_id;  // an idempotency key of at most 255 bytes; empty: none
  bool only_if_active = false;
  Receipt receipt = Receipt::none;                 // for a tell; delivered to `on_reply`
  std::chrono::steady_clock::time_point deadline;  // for an ask, which is dropped after it
  OnReply on_reply;                                // empty for a tell without a receipt
};

// Appends the message to the batch, and moves its `on_reply` there.
void add(MessageBatch& message_batch, Message& message);

}  // namespace shoal::lanes
