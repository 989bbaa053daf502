#include "host/engine/messages/outgoing_messages.hpp"

#include <algorithm>
#include <cstddef>

#include "shoal/base/assert.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::engine {

void OutgoingMessages::roll_back(const Mark& mark) {
  envelopes_.cut(mark.envelope_bytes);
  asks_.erase(asks_.begin() + static_cast<std::ptrdiff_t>(mark.asks), asks_.end());
  payloads_.resize(mark.payload_bytes);
}

bool OutgoingMessages::add(const EnvelopeParts& parts) {
  if (envelopes_.bytes() + Envelope::size_of(parts) > outgoing_bytes_max) return false;
  envelopes_.add(parts);
  return true;
}

bool OutgoingMessages::add_ask(const EnvelopeParts& parts, const AskStart& start) {
  const std::size_t at = envelopes_.bytes();
  if (asks_.size() >= ask_capacity_) return false;
  if (payloads_.size() + start.payload.size() > outgoing_bytes_max || !add(parts)) return false;
  store(at, start);
  return true;
}

void OutgoingMessages::store(std::size_t envelope_at, const AskStart& start) {
  asks_.push_back({envelope_at, start.asker, start.continuation_id, payloads_.size(), start.payload.size(),
                   start.asker_id.size(), start.cause, start.parallelism, start.place, start.retry});
  payloads_.insert(payloads_.end(), start.payload.begin(), start.payload.end());
  payloads_.insert(payloads_.end(), start.asker_id.begin(), start.asker_id.end());
}

std::size_t OutgoingMessages::lend_asks(std::size_t wanted) {
  const std::size_t lent = std::min(wanted, ask_capacity_ > asks_.size() ? ask_capacity_ - asks_.size() : 0);
  ask_capacity_ -= lent;
  lent_asks_ += lent;
  return lent;
}

void OutgoingMessages::return_asks(std::size_t lent) {
  SHOAL_ASSERT(lent <= lent_asks_);
  ask_capacity_ += lent;
  lent_asks_ -= lent;
}

void OutgoingMessages::apply(OutgoingMessages& from, std::int64_t late_by_ns) {
  SHOAL_ASSERT(from.asks_.size() <= lent_asks_);
  from.take_all([&](Envelope& envelope, const AskStart* start) {
    Envelope& added = add_copy(envelope, start);
    if (start != nullptr) added.move_deadline(late_by_ns);
  });
}

Envelope& OutgoingMessages::add_copy(const Envelope& envelope, const AskStart* start) {
  const std::size_t at = envelopes_.bytes();
  Envelope& added = envelopes_.add(envelope);
  if (start != nullptr) store(at, *start);
  return added;
}

void add_host_reply(OutgoingMessages& outgoing, const ReplyAddress& address, shoal_status status,
                    std::string_view text) {
  EnvelopeParts parts;
  parts.kind = EnvelopeKind::reply;
  parts.reply_to = address;
  parts.status = status;
  parts.from_host = true;
  parts.body = to_bytes(text);
  outgoing.add_unbounded(parts);
}

}  // namespace shoal::engine
