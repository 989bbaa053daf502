#pragma once
// Outputs bundles the buffers for everything that entities send: Kafka records, messages and replies.

#include "host/engine/messages/outbox.hpp"
#include "host/engine/messages/outgoing_messages.hpp"

namespace shoal::engine {

struct Outputs {
  Outbox records = Outbox();
  OutgoingMessages outgoing;

  // The ends of both buffers. A mark is taken before a handler runs, to discard its outputs if it fails.
  struct Mark {
    Outbox::Mark records;
    OutgoingMessages::Mark outgoing;
  };
  Mark mark() const { return {records.mark(), outgoing.mark()}; }
  bool empty() const { return records.empty() && outgoing.empty(); }
  std::size_t bytes() const { return records.bytes() + outgoing.bytes(); }
};

}  // namespace shoal::engine
