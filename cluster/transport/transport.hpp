#pragma once
// Transport carries messages between the nodes of a cluster. This folder's README.md describes the design. An
// incarnation is one run of a node's process, identified by a random uid.
//
// One thread, "transport", owns all sockets. Membership messages are delivered at most once. Messages on the
// other channels are delivered exactly once and in order while both incarnations live, even across
// reconnects, and undeliverable messages are reported. Connections are opened on demand. A connection's
// messages are accepted only after its hello (its first frame), and are attributed to the node that sent the
// hello.
//
// If keys are configured, every connection is encrypted and mutually authenticated. Without them, only a
// loopback or ipc address can be bound, and a shared key may authenticate the connections.

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/transport/changes.hpp"
#include "cluster/transport/counters.hpp"
#include "cluster/transport/life_signs.hpp"
#include "cluster/transport/link.hpp"
#include "cluster/transport/options.hpp"
#include "cluster/transport/received.hpp"
#include "cluster/transport/undelivered.hpp"
#include "shoal/base/result.hpp"

namespace shoal::transport {

class TransportLoop;

// Callbacks that run on the transport thread. They must be short and must not block.
struct Hooks {
  // Called when `take` has batches. The callback may wake the consumer, or take the batches itself.
  std::function<void(Channel)> arrived;
  // Called when `take_changes` has events. The callback may only wake the consumer.
  std::function<void()> changed;
  std::function<void(const std::string&)> warn;  // logs a warning that names the node and says what to do
  // Called for pending batches when the receiving incarnation was replaced, the address is forgotten, or the
  // transport stops. The batches for one incarnation are reported in the order in which they were sent on
  // their channel.
  std::function<void(Undelivered)> undelivered;
};

struct LinkStatus {
  std::string address;
  bool is_connected = false;
  std::array<std::size_t, channels> waiting_bytes{};
};

class Transport {
 public:
  // Fails with bad_config for a non-loopback address without keys, or for an allow list that is unreadable or
  // lacks this node. Fails with `unavailable` if the address cannot be bound.
  static Result<std::unique_ptr<Transport>> start(Options options, Hooks hooks);
  // Validates the options like `start`, without binding the address.
  static Result<void> check(const Options& options);
  ~Transport();  // stops the transport
  Transport(const Transport&) = delete;
  Transport& operator=(const Transport&) = delete;

  // This node, with its actual address even if the options left the address empty.
  const Node& self() const;
  // The address that was bound, as HOST:PORT or ipc://PATH.
  const std::string& bound_address() const;

  // Returns the Link (the handle for sending) to an address, creating it on first use. Returns null if
  // `links_max` is reached or the transport has stopped. [any-thread; takes a lock]
  std::shared_ptr<Link> link(const std::string& address);
  // Sends a single message through `link`. This is meant for infrequent messages. [any-thread; takes a lock]
  Result<void> send(const std::string& address, Channel channel, std::string_view message,
                    cluster::Uid to = {});
  // Associates an address with a node name, so that the node's key can be found even if the allow list has no
  // address for that node. If keys are used, call this before sending to the address. With `any_node`, all
  // allowed keys are tried, unless a name is known already. [any-thread; takes a lock]
  void introduce(const std::string& address, const std::string& name);
  // See Resolver::resolve. [any-thread; takes a lock]
  Resolution resolve(const std::string& address);
  // Closes the connection, drops all pending batches for the address, and accepts nothing from that node
  // until its next hello. The messages that the other node is sending are not lost. [any-thread; takes a
  // lock]
  void forget(const std::string& address);

  // Appends the received batches to `received`, in order. This frees the senders' capacity, so a consumer
  // applies back-pressure by not calling this function. Each channel has one consumer thread. [owner of the
  // channel]
  void take(Channel channel, std::vector<Received>& received);
  // Appends the senders of all traffic since the last call, on any channel. No hook announces these life
  // signs. Call this before `take_changes`, so that an older life sign never overrides a newer disconnect.
  // [one thread]
  void take_life_signs(std::vector<LifeSign>& signs);
  // Appends the connection events since the last call, in order. [one thread]
  void take_changes(std::vector<Change>& changes);

  // Reloads the allow list, and stops all traffic with nodes that the list no longer admits. After an error,
  // the old list stays in effect. [any-thread]
  Result<void> reload_allow_list();

  Counters counters() const;              // [any-thread]
  std::vector<LinkStatus> links() const;  // [any-thread; takes a lock]

  // Flushes the established connections, waits up to `linger_ms` until the reliable messages are received,
  // and then ends the thread.
  void stop(std::int64_t linger_ms = 0);

 private:
  explicit Transport(std::unique_ptr<TransportLoop> loop);

  std::unique_ptr<TransportLoop> loop_;
};

// Checks that a message really came from the incarnation that it names as its sender. Otherwise fails with
// `refused`, and the error names both incarnations.
Result<void> check_speaker(const Received& received, cluster::Uid claimed);

}  // namespace shoal::transport
