#include "cluster/transport/peer.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <utility>

namespace shoal::transport {

namespace {

constexpr std::int64_t resolver_poll_ms = 5;
constexpr unsigned unanswered_heartbeats_max = 2;
// The maximum size of the greetings read before the queue is empty. It fits tens of thousands of
// acknowledgements.
constexpr std::size_t greetings_bytes_max = 4 * 1024 * 1024;

std::string how_to_allow(const PublicKey& key, const std::string& name, const std::string& address) {
  return fmt::format("shoal key allow LIST {} {} --address {}", name, to_hex(key), address);
}

Drop drop_of(Outcome outcome) {
  if (outcome == Outcome::stale) return Drop::stale;
  return outcome == Outcome::replaced ? Drop::replaced : Drop::forgotten;
}

}  // namespace

void settle(Link& link, Settled settled, PeerSharedState& shared) {
  link.release(settled.batch);
  if (settled.outcome == Outcome::delivered) return shared.tally.out(settled.batch);
  shared.tally.drop(drop_of(settled.outcome), settled.batch.count());
  if (!is_reliable(settled.batch.channel()) || !shared.undelivered) return;
  shared.undelivered({link.address(), settled.to, std::move(settled.batch), settled.was_sent});
}

std::string endpoint_of(const std::string& address) {
  return address.starts_with("ipc://") ? address : "tcp://" + address;
}

Peer::Peer(std::shared_ptr<Link> link, PeerSharedState& shared, std::uint64_t token, SessionId session)
    : link_(std::move(link)), shared_(shared), token_(token), session_(session) {}

Peer::~Peer() {
  disconnect();
  outbox_.drop_all();
  settle_all();
}

bool Peer::serve(std::int64_t now_ms) {
  if (!connection_ && !outbox_.empty() && now_ms >= retry_ms_) open(now_ms);
  if (connection_) send_heartbeat(now_ms);
  const bool has_more = connection_ && exchange(now_ms);
  if (settle_all()) {
    shared_.warnings.tell(
        fmt::format("dropping messages for a former incarnation at {}: another process now uses that address",
                    link_->address()),
        now_ms);
  }
  return has_more;
}

// Returns true if a batch was addressed to an incarnation that has been replaced.
bool Peer::settle_all() {
  outbox_.take_settled(settled_);
  const bool has_replaced =
      std::ranges::find(settled_, Outcome::replaced, &Settled::outcome) != settled_.end();
  for (Settled& settled : settled_) settle(*link_, std::move(settled), shared_);
  return has_replaced;
}

// Receives and sends on the connection. Returns true if there is more to do.
bool Peer::exchange(std::int64_t now_ms) {
  request_ack(now_ms);
  for (std::size_t sent = 0; sent < frames_at_once; ++sent) {
    const Socket::Ready ready = connection_->socket.ready();
    if (ready.in) receive_greetings(now_ms);
    const bool has_events = connection_ && std::exchange(connection_->has_events, false);
    if (has_events) watch(now_ms);
    if (!connection_ || !connection_->welcomed) break;
    if (outbox_.is_in_doubt()) {
      disconnect();
      return true;
    }
    if (!outbox_.has_frame()) {
      const bool is_idle = now_ms - connection_->used_ms >= shared_.options.limits.idle_close_ms;
      if (is_idle && outbox_.empty()) disconnect();
      return false;
    }
    if (ready.out) {
      outbox_.send_frame([this](auto pieces) { return connection_->socket.send(pieces); });
      connection_->used_ms = now_ms;
    }
    if (!ready.in && !ready.out) return false;
  }
  if (connection_ && !connection_->welcomed && now_ms >= connection_->deadline_ms) {
    fail(now_ms, fmt::format("{} does not respond: check that a host of this cluster is running there",
                             link_->address()));
  }
  return connection_ && connection_->welcomed;
}

std::int64_t Peer::wakeup_ms() const {
  if (!connection_) return outbox_.empty() ? never_ms : retry_ms_;
  if (!connection_->welcomed) return connection_->deadline_ms;
  const std::int64_t heartbeat_ms = connection_->heartbeat_ms;
  if (outbox_.keeps_frames()) return std::min(heartbeat_ms, connection_->ack_request_ms);
  // The socket signals when it can accept more data.
  if (!outbox_.empty()) return heartbeat_ms;
  return std::min(heartbeat_ms, connection_->used_ms + shared_.options.limits.idle_close_ms);
}

void Peer::open(std::int64_t now_ms) {
  const Resolution resolved = shared_.resolver.resolve(link_->address(), now_ms);
  if (resolved.is_pending) {
    retry_ms_ = now_ms + resolver_poll_ms;
    return;
  }
  if (resolved.addresses.empty()) return fail(now_ms, resolved.issue);
  if (!resolved.issue.empty()) shared_.warnings.tell(resolved.issue, now_ms);
  const Result<void> connected = connect(resolved.addresses, now_ms);
  if (!connected) fail(now_ms, connected.error().message);
}

Result<void> Peer::connect(const std::vector<std::string>& addresses, std::int64_t now_ms) {
  dialled_ = addresses[failures_ % addresses.size()];
  choice_count_ = addresses.size();
  const Options& options = shared_.options;
  const KeyPair* own = nullptr;
  std::optional<PublicKey> other;
  if (options.security) {
    own = &options.security->own;
    const auto keys =
        shared_.allow_list.keys_for(link_->address(), shared_.directory.name_at(link_->address()));
    if (keys.empty()) {
      return error(ErrorCode::not_found,
                   "the allow list {0} has no key for {1}: run `shoal key allow {0} NAME KEY --address {1}`",
                   options.security->allow_list.string(), link_->address());
    }
    // During a key rotation the peer has several keys, so each attempt tries the next.
    other = keys[failures_ / addresses.size() % keys.size()];
    choice_count_ *= keys.size();
  }
  SHOAL_TRY(socket, shared_.zeromq.connector(shared_.bounds, own, other ? &*other : nullptr));
  SHOAL_TRY(monitor, socket.monitor());
  std::string identity = options.shared_key ? SharedKey::new_identity() : "";
  if (options.shared_key) socket.set_identity(identity);
  SHOAL_TRYV(socket.connect(endpoint_of(dialled_)));
  shared_.poller.add(socket.fd(), token_);
  shared_.poller.add(monitor.fd(), token_ | Poller::monitor_bit);
  const std::int64_t timeout_ms = options.limits.connect_ms + options.limits.handshake_ms;
  connection_.emplace(
      Connection{std::move(monitor), std::move(socket), other, {}, now_ms + timeout_ms, now_ms});
  connection_->identity = std::move(identity);
  outbox_.connecting();
  send_greeting(Hello{options.cluster_name, options.self, session_});
  return success();
}

// Whether an outdated DNS answer has led the connection to a node that the name no longer refers to.
bool Peer::is_misdirected(std::int64_t now_ms) const {
  if (connection_->welcomed->address == link_->address()) return false;
  return std::ranges::count(shared_.resolver.resolve(link_->address(), now_ms).addresses, dialled_) == 0;
}

// Reads all that the other side has sent.
void Peer::receive_greetings(std::int64_t now_ms) {
  std::size_t bytes = 0;
  while (connection_ && connection_->socket.receive(parts_, 1)) {
    connection_->unanswered_heartbeats = 0;
    bytes += parts_.queued_bytes;
    if (bytes > greetings_bytes_max) {
      fail(now_ms,
           fmt::format("{} floods this node with greetings: run compatible Shoal versions on all hosts",
                       link_->address()));
    } else if (parts_.parts.size() == 1) {
      take_greeting(parts_.parts[0], now_ms);
    } else {
      shared_.tally.drop(Drop::malformed, 1);
    }
  }
}

// Processes the connection's monitor events.
void Peer::watch(std::int64_t now_ms) {
  // ZeroMQ does not say why a handshake has failed. Until the welcome, `used_ms` is when the attempt began.
  const std::int64_t timeout_ms = shared_.options.limits.handshake_ms;
  const bool has_timed_out = now_ms - connection_->used_ms >= timeout_ms * 9 / 10;  // its timer is coarse
  std::string warning;
  while (connection_->monitor.receive(parts_, 2)) {
    const ConnectionEvent event = connection_event(parts_);
    connection_->has_ended = true;
    if (event == ConnectionEvent::refused && shared_.options.security) {
      warning = fmt::format("{} rejects this node's key: on that host, run {}", link_->address(),
                            how_to_allow(shared_.options.security->own.public_key, shared_.options.self.name,
                                         shared_.options.self.address));
    } else if (event != ConnectionEvent::ended && has_timed_out) {
      warning = fmt::format(
          "the handshake with {} timed out after {} ms: check that a host of this cluster is running there, "
          "and that neither host is starved of CPU",
          link_->address(), timeout_ms);
    } else if (event != ConnectionEvent::ended && warning.empty()) {
      warning = fmt::format(
          "the handshake with {} failed: check that a host of this cluster is running there, and that its "
          "key matches the allow list (or that neither host sets cluster.key_file)",
          link_->address());
    }
  }
  if (!connection_->has_ended) return;
  // The peer may have sent a reason before it closed the connection.
  receive_greetings(now_ms);
  if (!connection_) return;
  if (connection_->welcomed) {
    end(now_ms);
  } else {
    fail(now_ms, warning);
  }
}

void Peer::take_greeting(std::string_view frame, std::int64_t now_ms) {
  const auto greeting = decode_greeting(frame);
  if (!greeting) {
    shared_.tally.drop(Drop::malformed, 1);
    fail(now_ms, fmt::format("{} sent {}", link_->address(), greeting.error().message));
  } else if (const auto* welcomed = std::get_if<Welcome>(&greeting.value())) {
    welcome(*welcomed, now_ms);
  } else if (const auto* challenge = std::get_if<Challenge>(&greeting.value())) {
    answer_challenge(*challenge, now_ms);
  } else if (const auto* acknowledgement = std::get_if<Acknowledgement>(&greeting.value())) {
    if (!connection_->welcomed || !outbox_.acknowledge(acknowledgement->progress)) refuse_progress(now_ms);
  } else if (const auto* refusal = std::get_if<Refusal>(&greeting.value())) {
    fail(now_ms, fmt::format("{} refuses this node: {}", link_->address(), refusal->reason));
  }
}

// The listener proves itself first, so that no other process ever sees this node's proof.
void Peer::answer_challenge(const Challenge& challenge, std::int64_t now_ms) {
  const Options& options = shared_.options;
  if (!options.shared_key || connection_->is_proven) return;
  const ConnectionEnd own_end{Side::connector, parts_.descriptor, connection_->identity};
  if (!accepts(options.shared_key->check_proof(own_end, challenge.proof), now_ms)) return;
  connection_->is_proven = true;
  send_greeting(
      KeyedHello{{options.cluster_name, options.self, session_}, options.shared_key->prove(own_end)});
}

// If the connection has ended, the check may have seen the user of a later one with the same descriptor.
Result<void> Peer::check_keyless() const {
  Result<void> checked = shared_.options.shared_key->check_keyless(parts_.descriptor);
  if (!connection_->has_ended && !connection_->monitor.ready().in) return checked;
  return error(ErrorCode::refused, "it has no key, and its connection ended before its user was checked");
}

// Ends the connection if a check of the other node has failed.
bool Peer::accepts(const Result<void>& checked, std::int64_t now_ms) {
  if (!checked) fail(now_ms, fmt::format("{} is refused: {}", link_->address(), checked.error().message));
  return checked.has_value();
}

void Peer::welcome(const Welcome& welcome, std::int64_t now_ms) {
  const Node& node = welcome.from;
  if (connection_->welcomed) return;
  if (shared_.options.shared_key && !connection_->is_proven && !accepts(check_keyless(), now_ms)) return;
  if (connection_->key) {
    const AllowedNode* allowed = shared_.allow_list.find(*connection_->key);
    if (allowed == nullptr || !allowed->covers(node.name)) {
      fail(now_ms, fmt::format("{} identifies itself as '{}', which does not match its key: correct its name "
                               "or the allow list",
                               link_->address(), node.name));
      return;
    }
  }
  if (!outbox_.welcome(welcome)) return refuse_progress(now_ms);
  connection_->welcomed = node;
  connection_->ack_request_ms = now_ms + shared_.options.limits.ack_request_ms;
  connection_->heartbeat_ms = now_ms + shared_.options.limits.heartbeat_ms;
  connection_->used_ms = now_ms;
  failures_ = 0;
  link_->set_connected(true);
  shared_.tally.event(Tally::Event::connection_made);
  shared_.changes.push_back({Change::Kind::connected, link_->address(), node});
}

void Peer::refuse_progress(std::int64_t now_ms) {
  shared_.tally.drop(Drop::misnumbered, 1);
  fail(now_ms,
       fmt::format("{} acknowledges a frame that was never sent: run compatible Shoal versions on all hosts",
                   link_->address()));
}

// The reply to an ack request replaces a lost acknowledgement, or reports that the connection is no longer
// valid.
void Peer::request_ack(std::int64_t now_ms) {
  if (!connection_->welcomed) return;
  if (outbox_.keeps_frames()) {
    if (now_ms < connection_->ack_request_ms) return;
    send_greeting(AckRequest{});
  }
  connection_->ack_request_ms = now_ms + shared_.options.limits.ack_request_ms;
}

// A heartbeat is sent as an AckRequest. Unanswered heartbeats are counted instead of timed, so that a pause
// of this node does not close any connection.
void Peer::send_heartbeat(std::int64_t now_ms) {
  if (!connection_->welcomed || now_ms < connection_->heartbeat_ms) return;
  if (connection_->unanswered_heartbeats == unanswered_heartbeats_max || is_misdirected(now_ms))
    return end(now_ms);
  ++connection_->unanswered_heartbeats;
  connection_->heartbeat_ms = now_ms + shared_.options.limits.heartbeat_ms;
  send_greeting(AckRequest{});
}

void Peer::send_greeting(const Greeting& greeting) {
  const std::string frame = encode(greeting);
  const std::array<std::string_view, 1> pieces{frame};
  connection_->socket.send(pieces);
}

void Peer::fail(std::int64_t now_ms, const std::string& warning) {
  close(now_ms);
  if (!warning.empty()) shared_.warnings.tell(warning, now_ms);
  const Limits& limits = shared_.options.limits;
  const std::int64_t pause_ms = limits.reconnect_ms << std::min<std::size_t>(failures_ / choice_count_, 10);
  retry_ms_ = now_ms + std::min(pause_ms, limits.reconnect_ms_max);
  ++failures_;
  shared_.tally.event(Tally::Event::connection_failed);
  if (failures_ % choice_count_ == 0) outbox_.drop_stale();
}

void Peer::end(std::int64_t now_ms) {
  shared_.changes.push_back({Change::Kind::disconnected, link_->address(), *connection_->welcomed});
  shared_.tally.event(Tally::Event::connection_lost);
  disconnect();
  retry_ms_ = now_ms + shared_.options.limits.reconnect_ms;
}

void Peer::disconnect() {
  link_->set_connected(false);
  if (!connection_) return;
  shared_.poller.remove(connection_->socket.fd());
  shared_.poller.remove(connection_->monitor.fd());
  connection_.reset();
}

void Peer::close(std::int64_t now_ms) {
  if (connection_ && connection_->welcomed) {
    end(now_ms);
  } else {
    disconnect();
  }
}

bool Peer::is_revoked() const {
  return connection_ && connection_->key && shared_.allow_list.find(*connection_->key) == nullptr;
}

void Peer::set_linger(std::int64_t linger_ms) {
  if (connection_) connection_->socket.set_linger(linger_ms);
}

}  // namespace shoal::transport
