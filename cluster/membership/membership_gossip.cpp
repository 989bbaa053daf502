// Messages between members: probes, their replies, and gossip within a byte budget.

#include <algorithm>
#include <utility>

#include "cluster/membership/membership.hpp"
#include "cluster/membership/wire.hpp"

namespace shoal::cluster {

void Membership::receive(const Message& message, const std::string& from_address, std::int64_t now_ms,
                         Outputs& outputs) {
  const bool is_for_another = message.to != Uid{0} && message.to != self_->uid;
  if (is_over_ || is_for_another || message.from == self_->uid) return;
  begin(now_ms, outputs);
  speaker_ = message.from;
  speaker_address_ = from_address;
  if (message.kind >= MessageKind::seed_query) {
    receive_joining(message, from_address);
    settle();
    return;
  }
  if (!is_member()) return;
  if (table_.is_removed(message.from)) {
    // The sender does not know that it has been removed.
    Message leave_notice = message_of(MessageKind::gossip);
    leave_notice.to = message.from;
    leave_notice.records.push_back(*table_.record_of(message.from, now_ms));
    outputs.sends.push_back({from_address, std::move(leave_notice)});
    return;
  }
  detector_.on_contact(message.from, now_ms);
  apply_all(message);
  settle();
  if (!is_member()) return;
  on_view(message);
  on_metrics(message);
  answer(message);
  offer_sync(message);
  settle();
}

// Records that a table synchronization delivers in bulk are not gossiped further, because other members get
// them in the same way.
void Membership::apply_all(const Message& message) {
  if (message.kind != MessageKind::records) {
    for (const Record& record : message.records) apply(record, Spread::told);
    return;
  }
  std::vector<Uid> news;
  for (const Record& record : message.records) {
    if (apply(record, Spread::compared)) news.push_back(record.member.uid());
  }
  if (news.size() > config_.gossip.told_on_max) return;
  for (const Uid uid : news) rumours_.add(uid);
}

void Membership::ping(Uid to, std::uint32_t sequence) {
  Message ping = message_of(MessageKind::ping);
  ping.sequence = sequence;
  send(to, std::move(ping));
}

void Membership::ping_through(Uid mediator, Uid subject, std::uint32_t sequence) {
  Message request = message_of(MessageKind::ping_request);
  request.sequence = sequence;
  request.subject = subject;
  send(mediator, std::move(request));
}

void Membership::answer(const Message& message) {
  switch (message.kind) {
    case MessageKind::ping: {
      Message ack = message_of(MessageKind::ack);
      ack.sequence = message.sequence;
      ack.subject = self_->uid;
      return send(message.from, std::move(ack));
    }
    case MessageKind::ping_request: {
      // The nack must arrive before the requester times out.
      const DetectorConfig& detector = config_.detector;
      const std::int64_t timeout_ms = (detector.probe_deadline_ms - detector.probe_timeout_ms) * 2 / 3;
      const auto sequence =
          relays_.add(message.from, message.sequence, message.subject, now_ms_ + timeout_ms);
      return sequence ? ping(message.subject, *sequence) : void();
    }
    case MessageKind::ack: {
      detector_.answered(message.subject, message.sequence, now_ms_);
      const auto relay = relays_.take(message.sequence);
      if (!relay) return;
      Message ack = message_of(MessageKind::ack);
      ack.sequence = relay->asked_sequence;
      ack.subject = relay->subject;
      return send(relay->asker, std::move(ack));
    }
    case MessageKind::nack:
      return detector_.not_answered(message.sequence);
    case MessageKind::digest:
      return answer_digest(message);
    case MessageKind::records:
      return answer_records(message);
    default:
      return;
  }
}

void Membership::on_view(const Message& message) {
  const bool learned = message.is_view_agreed
                           ? agreement_.on_agreed(message.view)
                           : agreement_.on_acknowledged(message.view, message.acknowledged);
  if (learned) {
    view_tellings_ = tellings_of(config_.gossip.tellings_factor, table_.members().size());
  }
}

void Membership::gossip() {
  next_gossip_ms_ = now_ms_ + config_.gossip.interval_ms;
  std::vector<Uid> told;
  while (told.size() < config_.gossip.fanout && (!rumours_.empty() || view_tellings_ > 0)) {
    const auto listener = draw_listener(told);
    if (!listener) return;
    send(*listener, message_of(MessageKind::gossip));
    told.push_back(*listener);
  }
}

// Returns the first member, starting from a random position, that is not gone and responds to this node.
std::optional<Uid> Membership::draw_listener(const std::vector<Uid>& besides) {
  const auto& members = table_.members();
  const std::size_t first = random_.below(members.size());
  for (std::size_t step = 0; step < members.size(); ++step) {
    const Member& member = members[(first + step) % members.size()];
    const Health& health = member.health;
    const bool is_silent = health.is_unreachable() || health.observers.contains(self_->uid);
    const bool is_besides = std::find(besides.begin(), besides.end(), member.uid()) != besides.end();
    if (member.uid() != self_->uid && !is_silent && !is_besides) return member.uid();
  }
  return std::nullopt;
}

Message Membership::message_of(MessageKind kind) const {
  Message message;
  message.kind = kind;
  message.from = self_->uid;
  return message;
}

void Membership::send(Uid to, Message message) {
  const std::string* address = nullptr;
  if (const auto record = table_.record_of(to, now_ms_)) {
    address = &record->member.profile->address;
  } else if (to == speaker_) {
    address = &speaker_address_;  // the sender is not in this node's table yet
  } else {
    return;
  }
  message.to = to;
  fill(message);
  outputs_->sends.push_back({*address, std::move(message)});
}

// Adds the table's hashes, the convergence state, and as much gossip as fits into the byte budget. A
// suspected recipient gets its own suspicion first.
void Membership::fill(Message& message) {
  message.content = table_.content();
  message.view = table_.view();
  message.is_view_agreed = agreement_.is_acknowledged() && agreed_view_hash_ == table_.view();
  if (message.kind == MessageKind::records || message.kind == MessageKind::digest) return;
  if (view_tellings_ > 0) --view_tellings_;
  // The acknowledgements are sent even after the last gossip round, because all rounds may have gone to
  // members that are gone or have another view.
  if (!message.is_view_agreed && agreed_view_hash_ == table_.view()) {
    message.acknowledged = agreement_.acknowledged();
  }
  const Member* suspected = table_.find(message.to);
  const bool is_suspected = suspected != nullptr && config_.detector.lifeguard == Lifeguard::on &&
                            (suspected->health.is_suspect() || suspected->health.is_unreachable());
  if (is_suspected) message.records.push_back({*suspected, 0});
  std::size_t bytes = wire_bytes(message);
  const std::uint32_t tellings = tellings_of(config_.gossip.tellings_factor, table_.members().size());
  rumours_.tell(tellings, [&](Uid uid) {
    auto record = table_.record_of(uid, now_ms_);
    if (!record) return true;  // the record has been pruned
    const std::size_t record_bytes = wire_bytes(*record);
    if (bytes + record_bytes > config_.gossip.message_bytes_max) return false;
    bytes += record_bytes;
    message.records.push_back(std::move(*record));
    return true;
  });
  if (bytes >= config_.gossip.message_bytes_max) return;
  const std::size_t capacity = (config_.gossip.message_bytes_max - bytes) / wire_metrics_bytes;
  message.metrics = metrics_.tell(std::min(capacity, config_.gossip.metrics_max));
}

void Membership::publish(NodeMetrics metrics, Outputs& outputs) {
  if (!is_member()) return;
  metrics.uid = self_->uid;
  metrics.sequence = ++metrics_published_;
  metrics_.merge(metrics);
  outputs.metrics.push_back(metrics);
}

void Membership::on_metrics(const Message& message) {
  for (const NodeMetrics& each : message.metrics) {
    const bool is_of_another = each.uid != self_->uid && table_.find(each.uid) != nullptr;
    if (is_of_another && metrics_.merge(each)) outputs_->metrics.push_back(each);
  }
}

}  // namespace shoal::cluster
