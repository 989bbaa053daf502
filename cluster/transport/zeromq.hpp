#pragma once
// This file is a thin wrapper around ZeroMQ, and its implementation is the only place that includes the
// library. None of ZeroMQ's exceptions or types escape. A socket must be used by one thread at a time.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/transport/keys.hpp"
#include "shoal/base/result.hpp"

namespace shoal::transport {

// The limits of listening and connecting sockets. zeromq.md explains these limits.
struct SocketBounds {
  std::size_t frame_bytes_max = 0;
  std::int64_t handshake_ms = 0;
  std::int64_t connect_ms = 0;
  std::int64_t unacknowledged_ms_max = 0;
};

// An event from a socket monitor.
enum class ConnectionEvent {
  refused,           // the other side does not allow this key
  handshake_failed,  // the cause is a different protocol, a wrong key, or a timeout
  ended,             // the connection was closed, or was never established
};

// A received multipart message. The object is reused between messages.
struct Parts {
  std::vector<std::string> parts;  // empty if the message had more than `parts_max` parts
  std::string user;                // the authenticator's user id for the connection; empty without keys
  int descriptor = -1;             // the descriptor of the connection that the message came on
  std::size_t queued_bytes = 0;    // the memory that the message took in the receive queue
};

class Socket {
 public:
  class Implementation;
  explicit Socket(std::unique_ptr<Implementation> implementation);
  Socket(Socket&&) noexcept;
  Socket& operator=(Socket&&) noexcept;
  ~Socket();     // closes the socket
  void close();  // drops what is not sent within the linger time

  // Returns the bound endpoint, with the chosen port if 0 was requested.
  Result<std::string> bind(const std::string& endpoint);
  Result<void> connect(const std::string& endpoint);
  // Sets the name by which the listener knows the connection. Call it before `connect`.
  void set_identity(const std::string& identity);
  void set_linger(std::int64_t linger_ms);

  // The descriptor is readable when `ready` may have changed. It is edge-triggered: before waiting, use the
  // socket until `ready` reports that the socket would block.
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
  // Whether the descriptor is that of a connection that was accepted on the bound endpoint.
  bool has_connection(int descriptor) const;
  // Closes a connection that was accepted on the bound endpoint. If that connection has already ended, its
  // descriptor may belong to a later connection, which is then closed instead. A descriptor that belongs to
  // anything else is left alone.
  void close_connection(int descriptor) const;

  // Returns a socket that receives this socket's connection events. Fails with `unavailable` if there are no
  // sockets or descriptors left.
  Result<Socket> monitor();

 private:
  std::unique_ptr<Implementation> implementation_;
};

// Decodes a monitor's message.
ConnectionEvent connection_event(const Parts& message);
// Returns the descriptor if a monitor's message reports a disconnection. ZeroMQ sends that message before it
// closes the descriptor.
std::optional<int> disconnected_descriptor(const Parts& message);
// Returns the descriptor if a listener's monitor reports a new connection.
std::optional<int> accepted_descriptor(const Parts& message);

class ZeroMq {
 public:
  explicit ZeroMq(std::size_t sockets_max);
  ~ZeroMq();  // waits for the linger time. Requires: all sockets are destroyed.
  ZeroMq(const ZeroMq&) = delete;
  ZeroMq& operator=(const ZeroMq&) = delete;

  // Creates the listening socket. With a key pair, the socket accepts only connections that the authenticator
  // allows.
  Socket listener(const SocketBounds& bounds, const KeyPair* own);
  // Creates a socket that connects to one peer and never reconnects. Fails with `unavailable` if there are no
  // sockets or descriptors left.
  Result<Socket> connector(const SocketBounds& bounds, const KeyPair* own, const PublicKey* other);

  // Creates the authentication (ZAP) handler for a listener with keys. The handler must be created before the
  // listener.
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
// Receives the next request. Returns false if there is none, or if the request is not meant for this handler.
bool receive_question(Socket& authenticator, KeyQuestion& question);
// Replies to a request. `user` identifies the connection from now on. An empty `user` rejects the connection.
void answer(Socket& authenticator, const KeyQuestion& question, std::string_view user);

}  // namespace shoal::transport
