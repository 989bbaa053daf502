#pragma once
// A Peer is the transport thread's half of a Link. It owns the outbox for one address, and the connection to
// that address. A connection starts with a hello frame, which the other node answers with a welcome.
//
//   unconnected ─ a batch is queued, backoff is over ─► connecting ─ welcome ─► connected
//        ▲                                                  │                       │
//        └── failed: back off, drop membership messages ────┴── lost, or idle ──────┘
//
// ZeroMQ's automatic reconnection is disabled, so that the hello is always the first frame and queued batches
// are still sent by priority. A Peer is one session, in which frames are numbered across connections. It
// needs a connection while it has unacknowledged frames, because the acknowledgements return on that
// connection.

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cluster/transport/allow_list.hpp"
#include "cluster/transport/changes.hpp"
#include "cluster/transport/counters.hpp"
#include "cluster/transport/directory.hpp"
#include "cluster/transport/hello.hpp"
#include "cluster/transport/link.hpp"
#include "cluster/transport/options.hpp"
#include "cluster/transport/outbox.hpp"
#include "cluster/transport/poller.hpp"
#include "cluster/transport/undelivered.hpp"
#include "cluster/transport/warnings.hpp"
#include "cluster/transport/zeromq.hpp"

namespace shoal::transport {

// The state that all peers of a transport share. This state outlives the peers.
struct PeerSharedState {
  const Options& options;
  SocketBounds bounds;
  ZeroMq& zeromq;
  Poller& poller;
  const Directory& directory;
  Resolver& resolver;
  const AllowList& allow_list;  // used only if the cluster uses keys
  Tally& tally;
  Warnings& warnings;
  std::vector<Change>& changes;
  const std::function<void(Undelivered)>& undelivered;
};

// Returns the batch's capacity to its link, updates the counters, and reports the batch if it was not
// delivered.
void settle(Link& link, Settled settled, PeerSharedState& shared);

class Peer {
 public:
  static constexpr std::size_t frames_at_once = 32;

  // `token` is the value with which the Poller reports that this peer's socket is readable.
  Peer(std::shared_ptr<Link> link, PeerSharedState& shared, std::uint64_t token, SessionId session);
  ~Peer();  // drops queued and unacknowledged batches
  Peer(const Peer&) = delete;
  Peer& operator=(const Peer&) = delete;

  void put(Batch batch, cluster::Uid to) { outbox_.put(std::move(batch), to); }
  // Called when the socket monitor may have events.
  void notice_monitor() {
    if (connection_) connection_->has_events = true;
  }
  // Does pending work without blocking. Returns true if more work is ready.
  bool serve(std::int64_t now_ms);
  // Returns the time at which `serve` is next due, if nothing else happens.
  std::int64_t wakeup_ms() const;

  // Whether the peer's key has been removed from the allow list. Call this after the list has changed.
  bool is_revoked() const;
  void close(std::int64_t now_ms);
  // Whether a stopping transport should wait, because the connected node has not received everything yet.
  bool must_linger() const { return connection_ && connection_->welcomed && !outbox_.is_all_received(); }
  void set_linger(std::int64_t linger_ms);

 private:
  struct Connection {
    // The monitor must outlive its socket, or ZeroMQ's thread would block forever on an event that nobody
    // reads.
    Socket monitor;
    Socket socket;
    std::optional<PublicKey> key;    // the other node's key
    std::optional<Node> welcomed{};  // the other node's identity, once its welcome has arrived
    std::int64_t deadline_ms = 0;    // the deadline for the welcome
    std::int64_t used_ms = 0;
    std::int64_t ack_request_ms = 0;  // when the next request for an acknowledgement is due
    std::int64_t heartbeat_ms = 0;    // when the next heartbeat is due
    unsigned unanswered_heartbeats = 0;
    bool has_events = true;  // the monitor must be read
    std::string identity{};  // empty without a shared key
    bool is_proven = false;  // the other node has proved that it has the shared key
    bool has_ended = false;  // the monitor has reported its end
  };

  bool exchange(std::int64_t now_ms);
  void open(std::int64_t now_ms);
  Result<void> connect(const std::vector<std::string>& addresses, std::int64_t now_ms);
  bool is_misdirected(std::int64_t now_ms) const;
  void receive_greetings(std::int64_t now_ms);
  void watch(std::int64_t now_ms);
  void take_greeting(std::string_view frame, std::int64_t now_ms);
  void answer_challenge(const Challenge& challenge, std::int64_t now_ms);
  Result<void> check_keyless() const;
  bool accepts(const Result<void>& checked, std::int64_t now_ms);
  void welcome(const Welcome& welcome, std::int64_t now_ms);
  void refuse_progress(std::int64_t now_ms);
  void request_ack(std::int64_t now_ms);
  void send_heartbeat(std::int64_t now_ms);
  void send_greeting(const Greeting& greeting);
  void fail(std::int64_t now_ms, const std::string& warning);
  void end(std::int64_t now_ms);
  void disconnect();
  bool settle_all();

  const std::shared_ptr<Link> link_;
  PeerSharedState& shared_;
  const std::uint64_t token_;
  const SessionId session_;
  Outbox outbox_;
  std::vector<Settled> settled_;  // a reused buffer
  Parts parts_;                   // a reused buffer
  std::optional<Connection> connection_;
  std::int64_t retry_ms_ = 0;
  unsigned failures_ = 0;
  std::size_t choice_count_ = 1;  // the combinations of IP address and key, which are tried in turn
  std::string dialled_;           // the resolved address of the last attempt
};

// The ZeroMQ endpoint of a node's address.
std::string endpoint_of(const std::string& address);

}  // namespace shoal::transport
