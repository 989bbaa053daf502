#pragma once
// A Message is a tell or an ask from an external caller (not an entity), before it is packed into a batch for
// the receiving lane.

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include "host/engine/messages/entity_ref.hpp"
#include "host/engine/messages/message_batch.hpp"

namespace shoal::engine {

struct Message {
  TypeNumber type;
  ShardId shard;
  std::string id;
  // Selects which of the entity type's messages this is.
  MessageNumber message;
  std::optional<std::string> body;  // encoded with the message's codec; nullopt is a null body
  std::string traceparent;
  std::string request_id;  // an optional idempotency key of at most 255 bytes
  // If true, the message becomes a dead letter instead of activating an entity that is not in memory.
  bool only_if_active = false;
  // The confirmation that a tell's sender wants in `on_reply`.
  Receipt receipt = Receipt::none;
  std::chrono::steady_clock::time_point deadline;  // an ask is dropped after this time
  OnReply on_reply;                                // empty for a tell without a receipt
};

// Appends the message to the batch, and moves the message's `on_reply` into the batch.
void add(MessageBatch& message_batch, Message& message);

}  // namespace shoal::engine
