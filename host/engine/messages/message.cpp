#include "host/engine/messages/message.hpp"

#include "shoal/base/bytes.hpp"

namespace shoal::engine {

void add(MessageBatch& message_batch, Message& message) {
  const bool asks = static_cast<bool>(message.on_reply);
  const std::string_view id = message.id;
  const std::uint64_t hash = hash_of(id);
  const shoal_bytes body = message.body ? to_bytes(*message.body) : null_bytes;
  const std::string_view traceparent = message.traceparent;
  const std::string_view request_id = message.request_id;
  const auto slot = static_cast<std::uint32_t>(message_batch.callbacks.size());
  const ReplyAddress asker =
      asks ? ReplyAddress{ReplyAddress::callback_lane, this_host, slot, 0} : ReplyAddress{};
  const std::int64_t deadline_ns = std::chrono::nanoseconds(message.deadline.time_since_epoch()).count();
  // All parts are initialized at once. Otherwise GCC first zeroes all bytes with `rep stos`, which is slow.
  message_batch.envelopes.add(EnvelopeParts{.kind = asks ? EnvelopeKind::ask : EnvelopeKind::tell,
                                            .only_if_active = message.only_if_active,
                                            .receipt = message.receipt,
                                            .is_external = true,
                                            .type = message.type,
                                            .shard = message.shard,
                                            .message = message.message,
                                            .id = id,
                                            .hash = hash,
                                            .body = body,
                                            .traceparent = traceparent,
                                            .request_id = request_id,
                                            .reply_to = asker,
                                            .deadline_ns = asks ? deadline_ns : 0});
  if (asks) message_batch.callbacks.push_back(std::move(message.on_reply));
}

}  // namespace shoal::engine
