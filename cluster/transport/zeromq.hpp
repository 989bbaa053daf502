#pragma once
// A thin wrapper around ZeroMQ, and the only place that includes the library. None of its exceptions or types
// escape. A socket must be used by one thread at a time.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/transport/keys.hpp"
#include "shoal/base/result.hpp"

namespace shoal::transport {

// The limits of listener and connector sockets. zeromq.md explains them.
struct SocketBounds {
  std::size_t frame_bytes_max = 0;
  std::int64_t handshake_ms = 0;
  std::int64_t connect_ms = 0;
  std::int64_t unacknowledged_ms_max = 0;
};

// An event from a socket monitor.
enum class ConnectionEvent {
  refused,           // the other side does not allow this key
  handshake_failed,  // a different protocol, a wrong key, or a timeout
  ended,             // closed, or never established
};

// A received multipart message. The object is reused between messages.
struct Parts {
  std::vector<std::string> parts;  // empty if there were more than `parts_max`
  std::string user;                // the authenticator's user id for the connection; empty without keys
  int descriptor = -1;             // of the connection that it came on
  std::size_t queued_bytes = 0;    // the memory that it took in the receive queue
};

class Socket {
 public:
  class Implementation;
  explicit Socket(std::unique_ptr<Implementation> implementation);
  Socket(Socket&&) noexcept;
  Socket& operator=(Socket&&) noexcept;
  ~Socket();     // closes
  void close();  // drops what is not sent within the linger time

  // Returns the bound endpoint, with the chosen port if 0 was requested.
  Result<std::string> bind(const std::string& endpoint);
  Result<void> connect(const std::string& endpoint);
  void set_linger(std::int64_t linger_ms);

  // Readable when `ready` may have changed. It is edge-triggered: before waiting, use the socket until
  // `ready` reports that it would block.
  int fd() const;
  struct Ready {
    bool in = false;
    bool out = false;
  };
  Ready ready() const;

  enum class More { no, yes };
  // Sends the pieces as one part. Returns false if that would block or the recipient is gone.
  bool send(std::span<const std::string_view> pieces, More more = More::no);
  // Returns false if no message is available.
  bool receive(Parts& message, std::size_t parts_max);
  // Closes a connection that was accepted on the bound endpoint. If that connection has ended already, its
  // descriptor may belong to a later one, which is closed instead; any other descriptor is left alone.
  void close_connection(int descriptor) const;

  // Returns a socket that receives this socket's connection events. unavailable: out of sockets or
  // descriptors.
  Result<Socket> monitor();

 private:
  std::unique_ptr<Implementation> implementation_;
};

// Decodes a monitor's message.
ConnectionEvent connection_event(const Parts& message);

class ZeroMq {
 public:
  explicit ZeroMq(std::size_t sockets_max);
  ~ZeroMq();  // waits for the linger time. Requires: all sockets are destroyed.
  ZeroMq(const ZeroMq&) = delete;
  ZeroMq& operator=(const ZeroMq&) = delete;

  // Creates the listening socket. With a key pair, it accepts only connections that the authenticator allows.
  Socket listener(const SocketBounds& bounds, const KeyPair* own);
  // Creates a socket that connects to one peer and never reconnects. unavailable: out of sockets or
  // descriptors.
  Result<Socket> connector(const SocketBounds& bounds, const KeyPair* own, const PublicKey* other);

  // Creates the ZAP handler for a listener with keys. It must be created before the listener.
  Socket authenticator();

 private:
  struct Context;
  std::unique_ptr<Context> context_;
};

// A ZAP request: the client's key and address, and the request id for the reply.
struct KeyQuestion {
  PublicKey key;
  std::string from;  // an IP address; empty for ipc
  std::string request;
};
// Receives the next request. Returns false if there is none, or if it is not meant for this handler.
bool receive_question(Socket& authenticator, KeyQuestion& question);
// Replies to a request. `user` identifies the connection from now on; an empty one rejects it.
void answer(Socket& authenticator, const KeyQuestion& question, std::string_view user);

}  // namespace shoal::transport
