#pragma once
// ClientSocket reads and writes an accepted, non-blocking TCP socket, with or without TLS. The TLS handshake
// is part of the first reads, and no TLS state exists before them. One thread uses it, and that thread must
// block SIGPIPE.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string_view>

#include "host/http/server_certificate.hpp"

struct ssl_st;

namespace shoal::management {

class ClientSocket {
 public:
  // With TLS, a read may have to wait until the socket is writable, and vice versa.
  enum class Outcome : std::uint8_t { done, needs_readable, needs_writable, closed, handshake_failed };
  struct Transfer {
    Outcome outcome = Outcome::done;
    std::size_t bytes = 0;  // at least 1 if the outcome is `done`
  };
  enum class Peer : std::uint8_t { connected, stopped_sending, gone };

  // The caller owns `socket`. `certificate` is null for plain HTTP, and must otherwise outlive this object.
  ClientSocket(int socket, const ServerCertificate* certificate)
      : socket_(socket), certificate_(certificate) {}

  Transfer read(std::span<char> into);
  // If the write has to wait, it must be repeated with the same bytes at the same address.
  Transfer write(std::string_view bytes);
  // Whether a read may succeed although the socket is not readable.
  bool has_buffered_input() const;
  // Whether the client has sent bytes that were not read yet.
  bool has_input() const;
  // Checks for a disconnect, and leaves the input unread.
  Peer peer() const;

  // Ends the TLS session and the sending direction. Further reads return undecrypted bytes.
  void stop_sending();

 private:
  struct FreeSession {
    void operator()(ssl_st* session) const;
  };

  Transfer tls_outcome(int result);

  int socket_;
  const ServerCertificate* certificate_;
  std::unique_ptr<ssl_st, FreeSession> session_;
  bool has_session_begun_ = false;  // the handshake has succeeded
};

}  // namespace shoal::management
