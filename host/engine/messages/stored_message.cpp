#include "host/engine/messages/stored_message.hpp"

#include <cstdint>

#include "shoal/base/bytes.hpp"

namespace shoal::engine {
namespace {

constexpr std::uint32_t stored_only_if_active = 1;
constexpr std::uint32_t stored_external = 2;
constexpr std::uint32_t stored_null_body = 4;
constexpr std::uint32_t stored_inherits_key = 8;
constexpr std::uint32_t stored_event_time = 16;

}  // namespace

void put_stored_ask(FieldAppender& fields, const EnvelopeParts& ask) {
  fields.put(ask.type.value);
  fields.put(ask.shard.value);
  fields.put(ask.message.value);
  fields.put((ask.only_if_active ? stored_only_if_active : 0) | (ask.is_external ? stored_external : 0) |
             (is_null(ask.body) ? stored_null_body : 0) | (ask.inherits_key ? stored_inherits_key : 0) |
             (ask.event_time_ms >= 0 ? stored_event_time : 0));
  fields.put(static_cast<std::uint8_t>(ask.receipt));
  fields.put(ask.codec);
  fields.put(ask.hops);
  for (const std::string_view text : {ask.id, to_view(ask.body), ask.traceparent, ask.request_id})
    journal::put_text(fields, text);
  if (ask.event_time_ms >= 0) journal::put_event_time(fields, ask.event_time_ms, ask.behind);
}

std::optional<EnvelopeParts> take_stored_ask(journal::FieldReader& fields) {
  EnvelopeParts ask{.kind = EnvelopeKind::ask};
  ask.type = TypeNumber{fields.number_of<std::uint32_t>()};
  ask.shard = ShardId{fields.number_of<std::uint32_t>()};
  ask.message = MessageNumber{fields.number_of<std::uint32_t>()};
  const auto flags = fields.number_of<std::uint32_t>();
  ask.only_if_active = (flags & stored_only_if_active) != 0;
  ask.is_external = (flags & stored_external) != 0;
  ask.inherits_key = (flags & stored_inherits_key) != 0;
  ask.receipt = Receipt{fields.number_of<std::uint8_t>()};
  ask.codec = fields.number_of<shoal_codec>();
  ask.hops = fields.number_of<std::uint8_t>();
  ask.id = fields.text();
  const std::string_view body = fields.text();
  ask.body = (flags & stored_null_body) != 0 ? null_bytes : to_bytes(body);
  ask.traceparent = fields.text();
  ask.request_id = fields.text();
  if ((flags & stored_event_time) != 0) ask.event_time_ms = journal::read_event_time(fields, ask.behind);
  if (!fields.ok() || !is_within_bounds(ask)) return std::nullopt;
  ask.hash = hash_of(ask.id);
  return ask;
}

}  // namespace shoal::engine
