#pragma once
// Transport: carries messages between the nodes of a cluster. README.md of this folder says how and why.
//
// One thread, "transport", owns all sockets. Messages of membership are delivered at most once. Those of
// other channels are delivered once and in order while both incarnations live, whatever connections break;
// what is given up is reported. A connection is made when there is something to send, and again when it
// broke. A node is heard only after its hello was accepted; everything on that connection is then its.
//
// With keys every connection is encrypted and both ends are proved; without, only a loopback address or ipc
// can be bound.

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

// Functions that the transport calls, on its own thread: short, and nothing that blocks.
struct Hooks {
  std::function<void(Channel)> arrived;          // `take` has something; wakes, or takes it at once
  std::function<void()> changed;                 // `take_changes` has something; only wakes
  std::function<void(const std::string&)> warn;  // for the log: names the node and the next step
  // Another incarnation answers at the address, the address is forgotten, or the transport stops. The batches
  // for one incarnation come in the order of their channel.
  std::function<void(Undelivered)> undelivered;
};

struct LinkStatus {
  std::string address;
  bool is_connected = false;
  std::array<std::size_t, channels> waiting_bytes{};
};

class Transport {
 public:
  // bad_config: a bind beyond loopback without keys, an allow list that cannot be read or lacks this node;
  // unavailable: the address cannot be bound. The text names the next step.
  static Result<std::unique_ptr<Transport>> start(Options options, Hooks hooks);
  // The same but for the address, which is not bound.
  static Result<void> check(const Options& options);
  ~Transport();  // stops
  Transport(const Transport&) = delete;
  Transport& operator=(const Transport&) = delete;

  // With its address, also where that was left to be found.
  const Node& self() const;
  // HOST:PORT or ipc://PATH, as bound.
  const std::string& bound_address() const;

  // The way to an address, made on first use. Null where there are `links_max`, or it has stopped.
  // [any-thread; takes a lock]
  std::shared_ptr<Link> link(const std::string& address);
  // Sends one message through `link`: for what is rare. [any-thread; takes a lock]
  Result<void> send(const std::string& address, Channel channel, std::string_view message,
                    cluster::Uid to = {});
  // The node of that name is at that address: where the allow list has no address for it, this finds its key.
  // Needed before sending there, with keys only. [any-thread; takes a lock]
  void introduce(const std::string& address, const std::string& name);
  // Closes the connection, gives up what waits or is kept for the address, and takes nothing from the node
  // there until it says hello again. That node loses nothing by it. [any-thread; takes a lock]
  void forget(const std::string& address);

  // The messages received, in order. Their senders get the room back, so an owner that cannot keep up holds
  // them by not calling this. A channel is taken by one thread. [owner of the channel]
  void take(Channel channel, std::vector<Received>& received);
  // The senders of all that has come since, on any channel, taken or not; wakes nobody. Whoever takes changes
  // takes them before, so that no sign is older than a change that it did not see. [one thread]
  void take_life_signs(std::vector<LifeSign>& signs);
  // Connections made and lost since, in order. [one thread]
  void take_changes(std::vector<Change>& changes);

  // Reads the allow list again; what it no longer allows is neither heard nor sent to from then on. An error
  // leaves the old list in force. [any-thread]
  Result<void> reload_allow_list();

  Counters counters() const;              // [any-thread]
  std::vector<LinkStatus> links() const;  // [any-thread; takes a lock]

  // Sends what waits on connections that are there and waits until that of reliable channels is received,
  // for at most `linger_ms`; then ends the thread.
  void stop(std::int64_t linger_ms = 0);

 private:
  explicit Transport(std::unique_ptr<TransportLoop> loop);

  std::unique_ptr<TransportLoop> loop_;
};

// Whether a message that says it is from that incarnation came from it. refused: the text names both.
Result<void> check_speaker(const Received& received, cluster::Uid claimed);

}  // namespace shoal::transport
