#include "host/engine/outputs/remote_router.hpp"

#include <algorithm>
#include <map>

#include <fmt/core.h>

namespace shoal::engine {
namespace {

constexpr std::size_t waiting_bytes_to_hold_records = 1024 * 1024;
constexpr std::size_t waiting_bytes_to_hold_messages = HostQueues::queue_bytes_max / 2;
constexpr const char* why_ending = "the host shut down before the message could be sent";
constexpr std::int64_t moves_interval_ns = 5 * ns_per_ms;
// This long after a member's removal, its last replies have been consumed.
constexpr std::int64_t removed_timeout_ns = 200 * ns_per_ms;

}  // namespace

RemoteRouter::RemoteRouter(LaneContext& ctx, AskTable& asks, DeadLetters& dead_letters)
    : ctx_(ctx),
      asks_(ctx, asks),
      ask_table_(asks),
      dead_letters_(dead_letters),
      self_{static_cast<std::uint16_t>(ctx.options.index.value), this_host},
      routes_(members_, std::chrono::nanoseconds(ctx.options.handover_timeout).count()),
      queues_({ctx.options.hosts.get(), &members_, ctx.options.index, ctx.options.lane_count,
               [this](HostIndex to, const Envelope& ask) { asks_.note(ask, AskTarget::Place::sent, to); }}) {}

std::set<ShardKey> RemoteRouter::follow(const std::shared_ptr<const Homes>& homes) {
  const std::set<HostIndex> answered = members_.reachable();
  const std::set<HostIndex> before = members_.unreachable();
  members_.follow(homes);
  routes_.follow(homes);
  queues_.follow();
  leave_flushes_.follow(*homes);
  run_due_ns_ = leave_flushes_due_ns_ = 0;
  const std::set<HostIndex>& unreachable = members_.unreachable();
  if (!std::ranges::includes(before, unreachable)) fail_asks_of_vanished();
  const auto has_ended = [this](HostIndex host) { return members_.has_ended(host); };
  if (std::ranges::any_of(answered, has_ended) || std::ranges::any_of(before, has_ended))
    removed_ns_ = ctx_.steady_ns();

  std::set<ShardKey> reached;
  if (std::ranges::includes(unreachable, before)) return reached;
  for (const auto& [type, shards] : homes->types) {
    for (std::uint32_t shard = 0; shard < shards.size(); ++shard) {
      const std::optional<HostIndex> host = members_.number_of(shards[shard].host);
      if (host && before.contains(*host) && !unreachable.contains(*host))
        reached.emplace(type, ShardId{shard});
    }
  }
  return reached;
}

// --- Sending

// An acknowledgement is dropped if its queue is full, and its tells are retransmitted. A resume is always
// queued, since its receiver would otherwise wait forever.
bool RemoteRouter::takes_answer(const Envelope& envelope) {
  const HostIndex host = goes_to_asker(envelope.kind()) ? envelope.reply_to().host : envelope.sender().host;
  if (host == this_host) return false;
  if (queues_.has_capacity(host, envelope) || envelope.kind() == EnvelopeKind::resume) {
    queues_.add(host, envelope);
  } else if (envelope.kind() == EnvelopeKind::reply) {
    dead_letters_.add_late_reply(envelope);
  } else if (envelope.kind() == EnvelopeKind::returned) {
    refuse(envelope, DeadLetterReason::overloaded,
           "the shard has moved, and the queue to the sender's host is full");
  }
  return true;
}

// A reliable tell does not wait here: it is sent again when its shard has a home.
void RemoteRouter::hold(const Envelope& message) {
  if (message.has_tell_mark()) return;
  const ShardKey key = shard_key_of(message);
  const std::int64_t now_ns = ctx_.steady_ns();
  if (message.kind() == EnvelopeKind::ask && routes_.is_beyond_split(key))
    return refuse(message, DeadLetterReason::no_shard, routes_.why(key));
  if (!routes_.hold(message, now_ns))
    return refuse(message, DeadLetterReason::overloaded,
                  fmt::format("too many messages are queued, and {}", routes_.why(key)));
  count(ctx_.counters.remote.held);
  asks_.note(message, AskTarget::Place::waits, this_host);
  weigh(now_ns);
}

[[gnu::flatten]] void RemoteRouter::enqueue(HostIndex host, const Envelope& message) {
  if (!members_.unreachable().empty() && members_.is_lost(host)) [[unlikely]] {
    if (message.has_tell_mark()) return;
    if (message.kind() == EnvelopeKind::ask && routes_.is_beyond_split(shard_key_of(message)))
      return refuse(message, DeadLetterReason::no_shard, routes_.why(shard_key_of(message)));
  }
  if (!queues_.has_capacity(host, message)) [[unlikely]] {
    const std::string why = routes_.why(shard_key_of(message));
    return refuse(message, DeadLetterReason::overloaded,
                  fmt::format("too many messages are queued, and {}",
                              why.empty() ? "the home of their shard is not accepting any" : why));
  }
  queues_.add(host, message);
  if (message.kind() == EnvelopeKind::ask) asks_.note(message, AskTarget::Place::waits, this_host);
}

// Sends a flush, or a message that was already accounted for while it was buffered.
void RemoteRouter::send(const Routes::Target& target, Envelope& envelope) {
  envelope.set_route(self_, target.decision);
  if (target.host != this_host) return queues_.add(target.host, envelope);
  // The type may have been known without its module when the message was made.
  if (envelope.is_message() &&
      !ctx_.catalogue.at(envelope.type()).takes(envelope.message(), envelope.codec()))
    envelope.set_kind(EnvelopeKind::incompatible);
  asks_.note(envelope, AskTarget::Place::here, this_host);
  local_.add(envelope);
}

void RemoteRouter::flush() {
  if (has_ended_tells()) owe_ended_tells();
  if (!queues_.is_busy()) return;
  const std::int64_t now_ns = ctx_.steady_ns();
  count(ctx_.counters.remote.sent, queues_.flush(now_ns));
  weigh(now_ns);
}

[[gnu::noinline]] void RemoteRouter::refuse(const Envelope& message, DeadLetterReason reason,
                                            std::string text) {
  if (message.has_tell_mark()) return;
  count(ctx_.counters.remote.refused);
  if (refused_.empty() || refused_.back().reason != reason || refused_.back().text != text)
    refused_.push_back({reason, std::move(text), {}});
  refused_.back().messages.add(message);
}

// --- Receiving

void RemoteRouter::batch_ended(MessageBatch& message_batch) {
  if (message_batch.credit.tells > 0) add_ended(message_batch.from, message_batch.credit.tells);
  if (message_batch.has_waited)
    message_batch.envelopes.for_each([this](const Envelope& envelope) { taken_up(envelope); });
}

void RemoteRouter::add_ended(const Envelope& envelope, std::int64_t tells) {
  if (envelope.is_message() && envelope.is_plain_tell()) add_ended(envelope.sender(), tells);
}

void RemoteRouter::add_ended(const LaneAddress& sender, std::int64_t tells) {
  if (sender.host != this_host) ended_tells_[{ctx_.held.newest_number(), sender}] += tells;
}

// The outgoing messages may still contain returned tells, which must be sent before their credit.
void RemoteRouter::owe_ended_tells() {
  if (!ctx_.outgoing().empty()) return;
  for (; has_ended_tells(); ended_tells_.erase(ended_tells_.begin()))
    queues_.owe_tells(ended_tells_.begin()->first.second, ended_tells_.begin()->second);
}

// A reliable tell is retransmitted anyway.
void RemoteRouter::give_back(const Envelope& envelope, DecisionStamp decision) {
  if (envelope.has_tell_mark()) return;
  if (envelope.is_message() && leave_flushes_.has_departed(envelope.sender())) {
    const auto fenced = fenced_.find(shard_key_of(envelope));
    if (fenced != fenced_.end() && fenced->second == envelope.decision())
      return refuse(envelope, DeadLetterReason::home_lost,
                    "another host has taken the shard over, and the sender's host has left");
    ctx_.outgoing().add_copy(envelope, nullptr);
    return;
  }
  if (envelope.is_message() && members_.has_ended(envelope.sender().host))
    return refuse(envelope, DeadLetterReason::no_shard, "the shard has moved, and the sender's host is gone");
  Envelope& back = ctx_.outgoing().add_copy(envelope, nullptr);
  back.set_kind(envelope.is_message() ? EnvelopeKind::returned : EnvelopeKind::flush_ack);
  back.set_route(envelope.sender(), decision);
}

void RemoteRouter::acknowledge_staying(const Envelope& flush, DecisionStamp decision) {
  EnvelopeBuffer made;
  Envelope& flush_ack = made.add({.kind = EnvelopeKind::flush_ack,
                                  .type = flush.type(),
                                  .shard = flush.shard(),
                                  .message = MessageNumber{decision - flush.decision()}});
  flush_ack.set_route(flush.sender(), flush.decision());
  ctx_.outgoing().add_copy(flush_ack, nullptr);
}

void RemoteRouter::signal(EnvelopeKind kind, const ShardKey& key, const LaneAddress& to,
                          DecisionStamp decision) {
  EnvelopeBuffer made;
  Envelope& envelope = made.add({.kind = kind, .type = key.first, .shard = key.second});
  envelope.set_route(to, decision);
  ctx_.outgoing().add_copy(envelope, nullptr);
}

void RemoteRouter::on_protocol_envelope(Envelope& envelope) {
  const Routes::Target from{shard_key_of(envelope), envelope.sender().host, envelope.decision()};
  switch (envelope.kind()) {
    case EnvelopeKind::forwarded:
      return asks_.on_notice(envelope, [this](const AskTarget& to) {
        routes_.use({{to.type, to.shard}, to.host, to.decision});
        return has_vanished(to.host);
      });
    case EnvelopeKind::returned:
      returned(envelope);
      break;
    case EnvelopeKind::flush_ack:
      routes_.acknowledged(envelope, ctx_.steady_ns());
      break;
    case EnvelopeKind::pause:
      routes_.pause(from);
      break;
    case EnvelopeKind::resume:
      routes_.resume(from);
      break;
    case EnvelopeKind::leave_flush_ack:
      leave_flushes_.acknowledged(from.host, envelope.message().value);
      break;
    default:
      leave_flushes_.on_leave_flush(envelope.sender(), envelope.decision());
  }
  run_due_ns_ = leave_flushes_due_ns_ = 0;
}

void RemoteRouter::returned(Envelope& message) {
  message.set_kind(message.reply_to().is_set() ? EnvelopeKind::ask : EnvelopeKind::tell);
  count(ctx_.counters.remote.returned);
  add_ended(message, 1);
  put_back(message.sender().host, message);
}

void RemoteRouter::put_back(HostIndex from, const Envelope& message) {
  if (routes_.put_back(from, message, ctx_.steady_ns()))
    return asks_.note(message, AskTarget::Place::waits, this_host);
  refuse(message, DeadLetterReason::home_lost,
         "a former home returned the message after newer ones had been sent to the new home");
}

// --- Moves and timeouts

std::set<ShardKey> RemoteRouter::run(bool is_quiet) {
  const std::int64_t now_ns = ctx_.steady_ns();
  if (now_ns < run_due_ns_) return {};
  run_due_ns_ = now_ns + moves_interval_ns;

  for (const Routes::Target& former : routes_.take_flushes(now_ns)) {
    EnvelopeBuffer flush;
    send(former,
         flush.add({.kind = EnvelopeKind::flush, .type = former.key.first, .shard = former.key.second}));
  }
  if (const auto lost = routes_.take_cut(now_ns, is_quiet); !lost.empty()) cut(lost);
  readdress_stranded();
  std::set<ShardKey> reached;
  for (Routes::Opened& opened : routes_.take_opened(now_ns)) {
    const auto send_on = [&](Envelope& message) { send(opened.target, message); };
    opened.returned.for_each(send_on);
    opened.held.for_each(send_on);
    reached.insert(opened.target.key);
  }
  weigh(now_ns);
  return reached;
}

// A type may have fewer shards after it was reopened.
void RemoteRouter::readdress_stranded() {
  const auto exists = [this](const ShardKey& key) {
    const Catalogue::Entry* type = ctx_.catalogue.find(key.first);
    return type == nullptr || key.second.value < type->placement->shard_count();
  };
  for (EnvelopeBuffer& stranded : routes_.take_stranded(exists)) {
    stranded.for_each([this](const Envelope& message) {
      const Catalogue::Entry& type = ctx_.catalogue.at(message.type());
      if (!type.placement->accepts(message.id()))
        return refuse(message, DeadLetterReason::key_missing,
                      type.placement->refusal(type.type->name).message);
      ctx_.outgoing().add_copy(message, nullptr).set_shard(type.placement->place(to_bytes(message.id())));
    });
  }
}

// No ack is sent while a shard is closing. Otherwise some of a sender's messages would be returned, and later
// ones forwarded.
void RemoteRouter::run_leave_flushes() {
  const std::int64_t now_ns = ctx_.steady_ns();
  if (now_ns < leave_flushes_due_ns_) return;
  leave_flushes_due_ns_ = now_ns + moves_interval_ns;

  bool closes = false;
  ctx_.shards.for_each([&](const Shard& shard) {
    closes = closes || routes_.is_outdated({shard.type_number(), shard.id()}, shard.decision());
  });
  EnvelopeBuffer made;
  const auto is_done_with = [&](HostIndex host) { return !closes && !routes_.uses(host); };
  for (const LaneAddress& departed : leave_flushes_.take_departed(is_done_with)) {
    routes_.retire(departed.host);
    queues_.depart(departed.host);
    Envelope& flush_ack =
        made.add({.kind = EnvelopeKind::leave_flush_ack, .message = MessageNumber{ctx_.options.lane_count}});
    flush_ack.set_route(departed, 0);
    ctx_.outgoing().add_copy(flush_ack, nullptr);
  }

  const bool holds_nothing =
      leave_flushes_.is_leaving() && !routes_.has_moves() && ctx_.outgoing().bytes() == 0;
  if (holds_nothing) {
    for (const HostIndex host : leave_flushes_.take_unsent())
      send({{}, host, leave_flushes_.version()}, made.add({.kind = EnvelopeKind::leave_flush}));
  }
  const bool is_flushed = holds_nothing && leave_flushes_.is_acknowledged() && queues_.is_all_taken();
  is_parting_ = is_parting_ || is_flushed;
  ctx_.counters.remote.has_parted = is_flushed && ask_table_.external() == 0;
}

// Unsent messages for these former homes go to the next ones. Sent messages may have run.
void RemoteRouter::cut(const std::vector<Routes::Target>& targets) {
  std::map<ShardKey, DecisionStamp> decisions;
  std::set<HostIndex> hosts;
  for (const Routes::Target& target : targets) {
    decisions.emplace(target.key, target.decision);
    asks_.give_up(target.key.first, target.key.second, target.decision);
    if (target.host != this_host) hosts.insert(target.host);
  }
  for (const HostIndex host : hosts) {
    queues_.take_back(host, [&](const Envelope& envelope) {
      if (!decisions.contains(shard_key_of(envelope))) return false;
      if (envelope.is_message() && !envelope.has_tell_mark()) put_back(host, envelope);
      return true;
    });
    queues_.abandon_flush_ack(host);
    if (members_.is_lost(host)) doubt_tells_to(host);
  }
  asks_.fail([&decisions](const AskTarget& to) {
    const auto found = decisions.find({to.type, to.shard});
    return found != decisions.end() && !is_older(found->second, to.decision);
  });
}

void RemoteRouter::doubt_tells_to(HostIndex host) {
  count_in_doubt(queues_.take_tells_in_doubt(host), "were in flight to, or queued on, a host that was lost");
}

void RemoteRouter::count_in_doubt(std::uint64_t tells, std::string_view how) {
  count(ctx_.counters.remote.in_doubt, tells);
  if (tells > 0) dead_letters_.add_in_doubt(tells, how);
}

// Whether the host is unreachable or removed, and has not left gracefully.
bool RemoteRouter::has_vanished(HostIndex host) const {
  return (members_.unreachable().contains(host) || members_.has_ended(host)) &&
         !leave_flushes_.has_departed(host);
}

void RemoteRouter::fail_asks_of_vanished() {
  asks_.fail([this](const AskTarget& to) { return has_vanished(to.host); });
}

void RemoteRouter::tick() {
  const std::int64_t now_ns = ctx_.steady_ns();
  // The lane's table may have been older than that of a lane which has forwarded an ask.
  asks_.tick([this](const AskTarget& to) { routes_.use({{to.type, to.shard}, to.host, to.decision}); });
  if (removed_ns_ && now_ns - *removed_ns_ >= removed_timeout_ns) {
    removed_ns_.reset();
    fail_asks_of_vanished();
  }
  for (const HostIndex host : queues_.hosts_with_tells()) {
    if (!removed_ns_ && members_.find(host) == nullptr) doubt_tells_to(host);
  }
  refuse_all(queues_.tick(now_ns), "the shard has moved, and the sender's host is gone");
  weigh(now_ns);
  ctx_.counters.remote.held_bytes = routes_.held_bytes() + queues_.bytes();
}

std::string RemoteRouter::why_unanswered(const Ask& ask) const {
  return ask.target.place == AskTarget::Place::here ? "" : routes_.why({ask.target.type, ask.target.shard});
}

bool RemoteRouter::is_recent(std::optional<std::int64_t> since_ns, std::int64_t now_ns) const {
  return since_ns && now_ns - *since_ns < std::chrono::nanoseconds(ctx_.options.tell_hold).count();
}

// Messages keep running while a shard moves, since its flush ack arrives among them. Credits do not.
void RemoteRouter::weigh(std::int64_t now_ns) {
  is_congested_ = queues_.waits_since_ns(waiting_bytes_to_hold_records) ||
                  routes_.held_since_ns(waiting_bytes_to_hold_records);
  holds_messages_ = is_recent(queues_.waits_since_ns(waiting_bytes_to_hold_messages), now_ns);
  holds_records_ = is_recent(queues_.waits_since_ns(waiting_bytes_to_hold_records), now_ns) ||
                   is_recent(routes_.held_since_ns(waiting_bytes_to_hold_records), now_ns);
}

bool RemoteRouter::is_drained() const {
  const std::int64_t now_ns = ctx_.steady_ns();
  return local_.empty() && !is_recent(routes_.flush_sent_ns(), now_ns) &&
         !is_recent(queues_.waits_since_ns(0), now_ns) && !is_recent(routes_.held_since_ns(0), now_ns);
}

void RemoteRouter::refuse_all(EnvelopeBuffer envelopes, const std::string& text) {
  envelopes.for_each([&](const Envelope& envelope) {
    if (envelope.is_message() || envelope.kind() == EnvelopeKind::returned)
      refuse(envelope, DeadLetterReason::no_shard, text);
  });
}

void RemoteRouter::end() {
  for (EnvelopeBuffer& waiting : routes_.take_all()) refuse_all(std::move(waiting), why_ending);
  refuse_all(queues_.take_all(), why_ending);
  asks_.give_up([this](const AskTarget& to) { return !queues_.has_taken_sent(to.host); });
  for (const HostIndex host : queues_.hosts_with_tells()) {
    if (members_.is_lost(host)) doubt_tells_to(host);
  }
  owe_ended_tells();
  queues_.pay_all();
}

}  // namespace shoal::engine
