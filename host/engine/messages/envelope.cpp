#include "host/engine/messages/envelope.hpp"

#include <algorithm>
#include <cstring>
#include <new>
#include <type_traits>
#include <utility>

#include "shoal/base/assert.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::engine {

static_assert(std::is_trivially_copyable_v<TellMark> && sizeof(TellMark) % alignof(Envelope) == 0);
static_assert(std::is_trivially_copyable_v<AskId> && sizeof(AskId) % alignof(Envelope) == 0);

std::size_t Envelope::size_of(const EnvelopeParts& parts) {
  std::size_t bytes = sizeof(Envelope) + parts.id.size() + parts.body.size + parts.traceparent.size() +
                      parts.request_id.size();
  if (parts.event_time_ms >= 0)
    bytes += sizeof parts.event_time_ms + (parts.behind.empty() ? 0 : sizeof parts.behind);
  if (parts.tell != nullptr) bytes += parts.sender_id.size() + sizeof(TellMark);
  if (parts.ask_id != nullptr) bytes += sizeof(AskId);
  return (bytes + 7) & ~std::size_t{7};
}

void Envelope::set_tell_mark(TellMark mark) {
  mark.sender_id_size = tell_mark().sender_id_size;
  std::memcpy(reinterpret_cast<char*>(this) + size_ - sizeof mark, &mark, sizeof mark);
}

std::string_view Envelope::sender_id() const {
  const std::size_t time_bytes =
      sizeof(std::int64_t) * has_event_time_ + sizeof(journal::Behind) * is_behind_;
  return {request_id().data() + request_id_size_ + time_bytes, tell_mark().sender_id_size};
}

AskId Envelope::ask_id() const {
  AskId id;
  std::memcpy(&id, reinterpret_cast<const char*>(this) + size_ - sizeof id, sizeof id);
  return id;
}

void Envelope::set_ask_id(const AskId& id) {
  std::memcpy(reinterpret_cast<char*>(this) + size_ - sizeof id, &id, sizeof id);
}

EnvelopeParts Envelope::parts() const {
  return {.kind = kind_,
          .only_if_active = only_if_active(),
          .receipt = receipt(),
          .is_external = is_external(),
          .is_deferred = is_deferred(),
          .hops = hops_,
          .inherits_key = inherits_key(),
          .type = type(),
          .shard = shard(),
          .message = message(),
          .id = id(),
          .hash = hash_,
          .body = body(),
          .traceparent = traceparent(),
          .request_id = request_id(),
          .reply_to = reply_to_,
          .deadline_ns = deadline_ns_,
          .status = status(),
          .codec = codec_,
          .from_host = from_host(),
          .event_time_ms = event_time_ms(),
          .behind = behind()};
}

Envelope& Envelope::pack(void* memory, const EnvelopeParts& parts) {
  const std::size_t size = size_of(parts);
  SHOAL_ASSERT(size <= UINT32_MAX && parts.id.size() <= SHOAL_ENTITY_ID_BYTES_MAX &&
               parts.traceparent.size() <= UINT8_MAX && parts.request_id.size() <= UINT8_MAX);
  auto* envelope = new (memory) Envelope;
  envelope->size_ = static_cast<std::uint32_t>(size);
  envelope->kind_ = parts.kind;
  envelope->flags_ = static_cast<std::uint8_t>(
      (parts.only_if_active ? only_if_active_flag : 0) | (parts.from_host ? from_host_flag : 0) |
      (parts.tell != nullptr ? tell_mark_flag : 0) | (parts.ask_id != nullptr ? ask_id_flag : 0) |
      (parts.is_external ? external_flag : 0) | (parts.is_deferred ? deferred_flag : 0) |
      static_cast<unsigned>(parts.receipt) << receipt_shift);
  envelope->id_size_ = static_cast<std::uint16_t>(parts.id.size());
  envelope->hash_ = parts.hash;
  envelope->type_ = parts.type.value;
  envelope->shard_ = parts.shard.value;
  envelope->message_or_status_ = parts.kind == EnvelopeKind::reply ? parts.status : parts.message.value;
  envelope->body_size_ = is_null(parts.body) ? null_body : static_cast<std::uint32_t>(parts.body.size);
  envelope->reply_to_ = parts.reply_to;
  envelope->deadline_ns_ = parts.deadline_ns;
  envelope->set_codec(parts.codec);
  envelope->inherits_key_ = parts.inherits_key ? 1 : 0;
  envelope->hops_ = parts.hops;
  envelope->traceparent_size_ = static_cast<std::uint8_t>(parts.traceparent.size());
  envelope->request_id_size_ = static_cast<std::uint8_t>(parts.request_id.size());
  char* end = reinterpret_cast<char*>(envelope + 1);
  const auto append = [&end](const void* data, std::size_t count) {
    if (count > 0) std::memcpy(end, data, count);
    end += count;
  };
  append(parts.id.data(), parts.id.size());
  append(parts.body.data, parts.body.size);
  append(parts.traceparent.data(), parts.traceparent.size());
  append(parts.request_id.data(), parts.request_id.size());
  if (parts.event_time_ms >= 0) {
    envelope->has_event_time_ = 1;
    append(&parts.event_time_ms, sizeof parts.event_time_ms);
    if (!parts.behind.empty()) [[unlikely]] {
      envelope->is_behind_ = 1;
      append(&parts.behind, sizeof parts.behind);
    }
  }
  if (parts.tell != nullptr) {
    SHOAL_ASSERT(parts.ask_id == nullptr && parts.sender_id.size() <= SHOAL_ENTITY_ID_BYTES_MAX);
    append(parts.sender_id.data(), parts.sender_id.size());
    TellMark mark = *parts.tell;
    mark.sender_id_size = static_cast<std::uint16_t>(parts.sender_id.size());
    std::memcpy(static_cast<char*>(memory) + size - sizeof mark, &mark, sizeof mark);
  }
  if (parts.ask_id != nullptr) envelope->set_ask_id(*parts.ask_id);
  return *envelope;
}

void EnvelopeBuffer::reallocate(std::size_t words) {
  auto larger = std::make_unique_for_overwrite<std::uint64_t[]>(words);
  if (used_ > 0) std::memcpy(larger.get(), words_.get(), bytes());
  words_ = std::move(larger);
  capacity_ = words;
}

std::uint64_t* EnvelopeBuffer::grow(std::size_t bytes) {
  const std::size_t needed = used_ + bytes / sizeof(std::uint64_t);
  if (needed > capacity_) reallocate(std::max(needed, capacity_ * 2));
  return words_.get() + std::exchange(used_, needed);
}

Envelope& EnvelopeBuffer::add(const EnvelopeParts& parts) {
  return Envelope::pack(grow(Envelope::size_of(parts)), parts);
}

Envelope& EnvelopeBuffer::add(const Envelope& envelope) {
  std::uint64_t* memory = grow(envelope.size());
  std::memcpy(memory, &envelope, envelope.size());
  return *reinterpret_cast<Envelope*>(memory);
}

}  // namespace shoal::engine
