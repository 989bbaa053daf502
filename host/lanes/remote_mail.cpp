#include "host/lanes/remote_mail.hpp"

#include <algorithm>
#include <map>

namespace shoal::lanes {
namespace {

constexpr std::size_t waiting_bytes_to_hold_records = 1024 * 1024;
constexpr std::size_t waiting_bytes_to_hold_messages = HostQueues::queue_bytes_max / 2;
constexpr const char* why_ending = "the host ends before it has left";
constexpr std::int64_t moves_interval_ns = 5 * ns_per_ms;

}  // namespace

RemoteMail::RemoteMail(LaneContext& ctx, AskTable& asks, DeadLetters& dead_letters)
    : ctx_(ctx),
      asks_(asks),
      dead_letters_(dead_letters),
      self_{static_cast<std::uint16_t>(ctx.options.index.value), this_host},
      routes_(*ctx.options.hosts, std::chrono::nanoseconds(ctx.options.handover_timeout).count()),
      queues_({ctx.options.hosts.get(), ctx.options.index, ctx.options.lane_count,
               [this](const Envelope& ask) { note(ask, AskTarget::Place::sent); }}) {}

std::set<ShardKey> RemoteMail::follow(const std::shared_ptr<const Homes>& homes) {
  routes_.follow(homes);
  queues_.follow(*homes);
  farewells_.follow(*homes);
  run_due_ns_ = farewells_due_ns_ = 0;
  const std::set<std::uint64_t> before = std::exchange(unreachable_, {});
  for (const Homes::Member& member : homes->members) {
    if (!member.is_reachable) unreachable_.insert(member.uid);
  }
  if (!std::ranges::includes(before, unreachable_))
    fail_asks([this](const AskTarget& to) {
      return routes_.is_unreachable({to.type, to.shard}, to.decision);
    });

  std::set<ShardKey> reached;
  if (std::ranges::includes(unreachable_, before)) return reached;
  for (const auto& [type, shards] : homes->types) {
    for (std::uint32_t shard = 0; shard < shards.size(); ++shard) {
      const std::uint64_t host = shards[shard].host;
      if (before.contains(host) && !unreachable_.contains(host)) reached.emplace(type, ShardId{shard});
    }
  }
  return reached;
}

// --- Sending

// An acknowledgement that finds no home is lost: its tells come again.
bool RemoteMail::takes_answer(const Envelope& envelope) {
  std::optional<HostIndex> host = envelope.sender().host;
  if (envelope.kind() == EnvelopeKind::reply) host = envelope.reply_to().host;
  if (envelope.kind() == EnvelopeKind::acknowledgement) host = routes_.owner(shard_key_of(envelope));
  if (host == this_host) return false;
  if (host && queues_.has_room(*host, envelope)) {
    queues_.add(*host, envelope);
  } else if (envelope.kind() == EnvelopeKind::reply) {
    dead_letters_.add_reply(envelope);
  } else if (envelope.kind() == EnvelopeKind::returned) {
    refuse(envelope, DeadLetterReason::overloaded,
           "its shard has moved, and its sender's host takes nothing");
  }
  return true;
}

// A reliable tell does not wait here: it is sent again when its shard has a home.
void RemoteMail::hold(const Envelope& message) {
  if (message.has_tell_mark()) return;
  const ShardKey key = shard_key_of(message);
  const std::int64_t now_ns = ctx_.steady_ns();
  if (message.kind() == EnvelopeKind::ask && routes_.is_beyond_split(key))
    return refuse(message, DeadLetterReason::no_shard, routes_.why(key));
  if (!routes_.hold(message, now_ns))
    return refuse(message, DeadLetterReason::overloaded, "too many messages wait, and " + routes_.why(key));
  count(ctx_.counters.remote.held);
  note(message, AskTarget::Place::waits);
  weigh(now_ns);
}

void RemoteMail::enqueue(HostIndex host, const Envelope& message) {
  if (!unreachable_.empty() && routes_.is_lost(host)) [[unlikely]] {
    if (message.has_tell_mark()) return;
    if (message.kind() == EnvelopeKind::ask && routes_.is_beyond_split(shard_key_of(message)))
      return refuse(message, DeadLetterReason::no_shard, routes_.why(shard_key_of(message)));
  }
  if (!queues_.has_room(host, message)) [[unlikely]] {
    const std::string why = routes_.why(shard_key_of(message));
    return refuse(
        message, DeadLetterReason::overloaded,
        "too many messages wait, and " + (why.empty() ? "the home of their shard takes none" : why));
  }
  queues_.add(host, message);
  if (message.kind() == EnvelopeKind::ask) note(message, AskTarget::Place::waits);
}

// Sends a marker, or a message that has had its room while it waited.
void RemoteMail::send(const Routes::Target& target, Envelope& envelope) {
  envelope.set_route(self_, target.decision);
  if (target.host != this_host) return queues_.add(target.host, envelope);
  // The type may have been known without its module when the message was made.
  if (envelope.is_message() &&
      !ctx_.catalogue.at(envelope.type()).takes(envelope.message(), envelope.codec()))
    envelope.set_kind(EnvelopeKind::unfit);
  note(envelope, AskTarget::Place::here);
  local_.add(envelope);
}

void RemoteMail::flush() {
  if (!queues_.is_busy()) return;
  const std::int64_t now_ns = ctx_.steady_ns();
  count(ctx_.counters.remote.sent, queues_.flush(now_ns));
  weigh(now_ns);
}

void RemoteMail::refuse(const Envelope& message, DeadLetterReason reason, std::string text) {
  if (message.has_tell_mark()) return;
  count(ctx_.counters.remote.refused);
  if (refused_.empty() || refused_.back().reason != reason || refused_.back().text != text)
    refused_.push_back({reason, std::move(text), {}});
  refused_.back().messages.add(message);
}

// Only this lane's own asks are found: one that an entity has handed on ends by its deadline.
void RemoteMail::note(const Envelope& message, AskTarget::Place place) {
  if (Ask* ask = asks_.find(message.reply_to()))
    ask->target = {message.type(), message.shard(), message.decision(), place};
}

// --- Receiving

// A reliable tell comes again by itself.
void RemoteMail::give_back(const Envelope& envelope, DecisionStamp decision) {
  if (envelope.has_tell_mark()) return;
  if (envelope.is_message() && farewells_.has_departed(envelope.sender())) {
    ctx_.mail().add_copy(envelope, nullptr);
    return;
  }
  if (envelope.is_message() && farewells_.has_ended(envelope.sender().host))
    return refuse(envelope, DeadLetterReason::no_shard, "its shard has moved, and its sender's host is gone");
  Envelope& back = ctx_.mail().add_copy(envelope, nullptr);
  back.set_kind(envelope.is_message() ? EnvelopeKind::returned : EnvelopeKind::echo);
  back.set_route(envelope.sender(), decision);
}

void RemoteMail::echo_staying(const Envelope& marker, DecisionStamp decision) {
  EnvelopeBuffer made;
  Envelope& echo = made.add({.kind = EnvelopeKind::echo,
                             .type = marker.type(),
                             .shard = marker.shard(),
                             .message = MessageNumber{decision - marker.decision()}});
  echo.set_route(marker.sender(), marker.decision());
  ctx_.mail().add_copy(echo, nullptr);
}

void RemoteMail::returned(Envelope& message) {
  message.set_kind(message.reply_to().somebody() ? EnvelopeKind::ask : EnvelopeKind::tell);
  count(ctx_.counters.remote.returned);
  put_back(message.sender().host, message);
  run_due_ns_ = 0;
}

void RemoteMail::put_back(HostIndex from, const Envelope& message) {
  if (routes_.put_back(from, message, ctx_.steady_ns())) return note(message, AskTarget::Place::waits);
  refuse(message, DeadLetterReason::home_lost,
         "it came back from a former home after newer messages had gone to the next one");
}

void RemoteMail::echoed(const Envelope& echo) {
  if (echo.shard() == every_shard) {
    farewells_.echoed(echo.sender().host, echo.message().value);
  } else {
    routes_.echoed(echo, ctx_.steady_ns());
  }
  run_due_ns_ = farewells_due_ns_ = 0;
}

void RemoteMail::hear_farewell(const Envelope& farewell) {
  farewells_.hear(farewell.sender(), farewell.decision());
  farewells_due_ns_ = 0;
}

// --- Moves and time

std::set<ShardKey> RemoteMail::run(bool is_quiet) {
  const std::int64_t now_ns = ctx_.steady_ns();
  if (now_ns < run_due_ns_) return {};
  run_due_ns_ = now_ns + moves_interval_ns;

  for (const Routes::Target& former : routes_.take_markers(now_ns)) {
    EnvelopeBuffer marker;
    send(former,
         marker.add({.kind = EnvelopeKind::marker, .type = former.key.first, .shard = former.key.second}));
  }
  if (const auto lost = routes_.take_cut(now_ns, is_quiet); !lost.empty()) cut(lost);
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

// No echo leaves while a shard closes: else some of a sender's messages would go back, and later ones on.
void RemoteMail::run_farewells() {
  const std::int64_t now_ns = ctx_.steady_ns();
  if (now_ns < farewells_due_ns_) return;
  farewells_due_ns_ = now_ns + moves_interval_ns;

  bool closes = false;
  ctx_.shards.for_each([&](const Shard& shard) {
    closes = closes || routes_.is_outdated({shard.type_number(), shard.id()}, shard.decision());
  });
  EnvelopeBuffer made;
  const auto is_done_with = [&](HostIndex host) { return !closes && !routes_.uses(host); };
  for (const LaneAddress& departed : farewells_.take_departed(is_done_with)) {
    routes_.retire(departed.host);
    Envelope& echo = made.add({.kind = EnvelopeKind::echo,
                               .shard = every_shard,
                               .message = MessageNumber{ctx_.options.lane_count}});
    echo.set_route(departed, 0);
    ctx_.mail().add_copy(echo, nullptr);
  }

  const bool holds_nothing = farewells_.is_leaving() && !routes_.has_moves() && ctx_.mail().bytes() == 0;
  if (holds_nothing) {
    for (const HostIndex host : farewells_.take_unsaid())
      send({{}, host, farewells_.version()}, made.add({.kind = EnvelopeKind::marker, .shard = every_shard}));
  }
  ctx_.counters.remote.has_parted = holds_nothing && farewells_.is_echoed() && queues_.is_all_taken();
}

// What has not left for these former homes goes to the next ones. What has left may have run.
void RemoteMail::cut(const std::vector<Routes::Target>& targets) {
  std::map<ShardKey, DecisionStamp> decisions;
  std::set<HostIndex> hosts;
  for (const Routes::Target& target : targets) {
    decisions.emplace(target.key, target.decision);
    if (target.host != this_host) hosts.insert(target.host);
  }
  for (const HostIndex host : hosts) {
    queues_.take_back(host, [&](const Envelope& envelope) {
      if (!decisions.contains(shard_key_of(envelope))) return false;
      if (envelope.is_message() && !envelope.has_tell_mark()) put_back(host, envelope);
      return true;
    });
    if (routes_.is_lost(host)) count_in_doubt(host);
  }
  fail_asks([&decisions](const AskTarget& to) {
    const auto found = decisions.find({to.type, to.shard});
    return found != decisions.end() && !is_older(found->second, to.decision);
  });
}

void RemoteMail::count_in_doubt(HostIndex host) {
  const std::uint64_t tells = queues_.take_tells_in_doubt(host);
  count(ctx_.counters.remote.in_doubt, tells);
  if (tells > 0) dead_letters_.add_in_doubt(tells);
}

void RemoteMail::fail_asks(const std::function<bool(const AskTarget&)>& is_lost) {
  for (std::uint32_t slot = 0; slot < asks_.slot_count(); ++slot) {
    const ReplyAddress address = asks_.in_slot(slot);
    Ask* ask = asks_.find(address);
    if (ask == nullptr || ask->target.place != AskTarget::Place::sent || !is_lost(ask->target)) continue;
    ask->target.place = AskTarget::Place::here;
    count(ctx_.counters.remote.in_doubt);
    add_host_reply(
        ctx_.mail(), address, SHOAL_STATUS_FAILED,
        std::string(in_doubt_prefix) +
            "the home of its shard was lost before it replied: the ask may have run, ask for the state");
  }
}

void RemoteMail::tick() {
  const std::int64_t now_ns = ctx_.steady_ns();
  refuse_all(queues_.tick(now_ns), "its shard has moved, and its sender's host is gone");
  weigh(now_ns);
  ctx_.counters.remote.held_bytes = routes_.held_bytes() + queues_.bytes();
}

std::string RemoteMail::why_unanswered(const Ask& ask) const {
  return ask.target.place == AskTarget::Place::here ? "" : routes_.why({ask.target.type, ask.target.shard});
}

bool RemoteMail::is_recent(std::optional<std::int64_t> since_ns, std::int64_t now_ns) const {
  return since_ns && now_ns - *since_ns < std::chrono::nanoseconds(ctx_.options.tell_hold).count();
}

// Messages go on running while a shard moves, since its echo comes among them. Credits do not.
void RemoteMail::weigh(std::int64_t now_ns) {
  holds_messages_ = is_recent(queues_.waits_since_ns(waiting_bytes_to_hold_messages), now_ns);
  holds_records_ = is_recent(queues_.waits_since_ns(waiting_bytes_to_hold_records), now_ns) ||
                   is_recent(routes_.held_since_ns(waiting_bytes_to_hold_records), now_ns);
}

bool RemoteMail::is_drained() const {
  const std::int64_t now_ns = ctx_.steady_ns();
  return local_.empty() && !is_recent(routes_.marked_ns(), now_ns) &&
         !is_recent(queues_.waits_since_ns(0), now_ns) && !is_recent(routes_.held_since_ns(0), now_ns);
}

void RemoteMail::refuse_all(EnvelopeBuffer envelopes, const std::string& text) {
  envelopes.for_each([&](const Envelope& envelope) {
    if (envelope.is_message() || envelope.kind() == EnvelopeKind::returned)
      refuse(envelope, DeadLetterReason::no_shard, text);
  });
}

void RemoteMail::end() {
  for (EnvelopeBuffer& waiting : routes_.take_all()) refuse_all(std::move(waiting), why_ending);
  refuse_all(queues_.take_all(), why_ending);
  for (const std::uint64_t member : unreachable_) {
    if (const auto host = ctx_.options.hosts->find(member)) count_in_doubt(*host);
  }
}

}  // namespace shoal::lanes
