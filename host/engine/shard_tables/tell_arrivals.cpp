#include "host/engine/shard_tables/tell_arrivals.hpp"

#include <algorithm>

#include "shoal/base/assert.hpp"

namespace shoal::engine {

TellArrival TellArrivals::classify(const TellMark& tell, HostIndex from) {
  Sender& sender = sender_of(tell);
  sender.type = tell.peer_type;
  sender.host = from;
  sender.is_ack_due = true;
  sender.forwards = tell.is_forward;
  // Tells that the sender knows to be acknowledged were committed here, whatever this log has of them.
  const Offset acknowledged{static_cast<std::int64_t>(tell.first_pending)};
  if (acknowledged > low_of(tell))
    positions_.finished_below(tell.source, partition_of(tell), acknowledged, {});
  sender.next = std::max(sender.next, static_cast<std::uint64_t>(low_of(tell).value));
  const auto* position = positions_.find(tell.source, partition_of(tell));
  while (position != nullptr && position->holds(Offset{static_cast<std::int64_t>(sender.next)}))
    ++sender.next;
  if (tell.number < sender.next) return TellArrival::repeated;
  return tell.number == sender.next ? TellArrival::next : TellArrival::out_of_turn;
}

void TellArrivals::taken(const TellMark& tell) {
  Sender& sender = sender_of(tell);
  SHOAL_ASSERT(sender.next == tell.number);
  ++sender.next;
  sender.was_refused = false;
}

std::uint64_t TellArrivals::next_from(std::uint32_t source, ShardId sender) const {
  const Key key{source, Partition{static_cast<std::int32_t>(sender.value)}};
  const auto known = senders_.find(key);
  return std::max(known == senders_.end() ? 0 : known->second.next, finished_below(key));
}

void TellArrivals::refused(const TellMark& tell) { sender_of(tell).was_refused = true; }

bool TellArrivals::notify_refused() {
  bool any = false;
  for (auto& [key, sender] : senders_) {
    if (sender.was_refused) sender.is_ack_due = any = true;
  }
  return any;
}

bool TellArrivals::notify_all() {
  for (auto& [key, sender] : senders_) sender.is_ack_due = true;
  return !senders_.empty();
}

bool TellArrivals::has_waiting_senders() const {
  return std::ranges::any_of(senders_, [this](const auto& one) {
    const auto& [key, sender] = one;
    return sender.was_refused || finished_below(key) < sender.next;
  });
}

bool TellArrivals::want_refused() {
  bool any = false;
  for (auto& [key, sender] : senders_) {
    if (!sender.was_refused) continue;
    sender.was_refused = false;
    sender.wants_again = sender.is_ack_due = any = true;
  }
  return any;
}

}  // namespace shoal::engine
