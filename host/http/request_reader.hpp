#pragma once
// RequestReader parses one HTTP/1.1 request (RFC 9112) incrementally from the bytes of a connection. It stops
// after the header, so that the server can refuse a request before it reads the body. It uses no socket.

#include <cstddef>
#include <memory>
#include <optional>
#include <string>

#include "host/http/exchange.hpp"

namespace shoal::management {

class RequestReader {
 public:
  static constexpr std::size_t header_bytes_max = 8 * 1024;

  RequestReader();
  ~RequestReader();

  // Forgets the request, and prepares for the next one.
  void reset();

  // Parses as much of the header as `input` has or, once the header is complete, of the body. Removes the
  // parsed bytes from `input`; the caller appends new bytes to the rest. Returns 400, 413 or 431 if the
  // request is invalid, after which the connection's input cannot be parsed any further.
  std::optional<Response> read(std::string& input);

  bool has_header() const;
  bool is_complete() const;
  Request& request();

  // The following functions require `has_header()`.
  bool keeps_alive() const;
  bool expects_continue() const;
  // The declared length of the body, or the limit for bodies if the body is chunked.
  std::size_t body_bytes_expected() const;

 private:
  class Parser;
  std::unique_ptr<Parser> parser_;
};

}  // namespace shoal::management
