// AskReply carries the reply to an entity's ask, or the error that replaces the reply, to the entity's
// `on_reply`. It does not own the bytes that it points to.
#pragma once

#include <cstdint>
#include <string_view>

#include "host/api/trace_context.hpp"
#include "host/engine/messages/envelope.hpp"
#include "shoal/abi/entity.h"

namespace shoal::engine {

struct AskReply {
  shoal_reply reply;
  // The data that the entity attached to the ask, and gets back with the reply.
  shoal_continuation continuation;
  std::string_view asker_id;
  // For a durable asker, the ask's number in the shard's log. Otherwise it identifies the Kafka record whose
  // offset commit waits for this reply, or is 0.
  std::uint64_t cause = 0;  // see AskStart::cause
  AskPlace place{};
  std::int64_t event_time_ms = -1;       // that of the turn that asked
  const shoal_record* record = nullptr;  // the Kafka record that an ordered ask has kept, if any
  management::TraceContext trace{};      // that of the ask
  journal::Behind behind{};              // that of the turn that asked
};

}  // namespace shoal::engine
