#pragma once
// This file defines an HTTP request and its response as plain values, and the two ways in which a handler
// responds: immediately, or later.

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "host/http/rights.hpp"

namespace shoal::management {

class AuditEntry;

// The parts of an HTTP request that the router needs. A field for a header is nullopt if the header is
// absent. `host` is also nullopt if the Host header is repeated.
struct Request {
  std::string method;
  std::string target;  // as sent, in origin form or absolute form (RFC 9112)
  std::optional<std::string> host;
  std::optional<std::string> origin;
  std::optional<std::string> content_type;
  std::optional<std::string> traceparent;
  std::string body;
  std::vector<std::string> idempotency_keys = {};  // one entry for each Idempotency-Key header
  std::string authorization{};                     // empty if the header is absent or repeated
  std::string peer{};                              // the client's address, for the audit log
  bool is_conditional = false;                     // it has an If-Match or If-None-Match header
  // The client's user needs a token although the port does not. `Router::admit` clears this for the local
  // token.
  bool is_outsider = false;

  // `Router::admit` sets the remaining fields.
  bool is_origin_allowed = false;          // it comes from a web page that the port admits
  bool takes_body = false;                 // whether the endpoint has a request body
  std::shared_ptr<const Caller> caller{};  // null without a valid token
  std::shared_ptr<AuditEntry> audit{};     // null unless the request is audited
};

struct Response {
  unsigned status = 200;
  std::string content_type;  // empty if there is no body
  std::string allow;         // the Allow header of a 405 response
  std::string body;
  // If set, the body is streamed. The function returns the next chunk, an empty string if no chunk is
  // available yet, or nullopt at the end of the stream.
  std::function<std::optional<std::string>()> next = {};
  std::string headers{};  // further header lines, each ending with CRLF
};

// Hands the management thread a function that builds the response, so that the lanes never serialize JSON. A
// Deliver is copyable, and is called at most once per request, from any thread.
using Deliver = std::function<void(std::function<Response()>)>;

// The source of a response that waits for a change. The connection owns it, so the wait ends with the client.
// If a response has `next`, the connection waits again whenever it has written the body, and appends the body
// of each further response, until one has no `next`. [management]
class Subscription {
 public:
  virtual ~Subscription() = default;
  // The connection may discard the answer without building its response.
  virtual void await(Deliver deliver) = 0;
  // Returns the response to a wait that has timed out, or that a shutdown ends.
  virtual Response give_up() const = 0;

  // Whether the caller still has the right to the responses. The router sets it.
  std::function<bool()> is_allowed = [] { return true; };
};

// The result of a handler: either an immediate response, or a promise to call the request's Deliver later. If
// that call does not come within `timeout`, the server responds with 504.
struct Handling {
  std::optional<Response> response;
  std::chrono::milliseconds timeout{0};
  // If the request results in 503, the server retries it until this period has passed since the request
  // arrived.
  std::chrono::milliseconds retry_period{0};
  std::shared_ptr<Subscription> subscription{};  // if set, it answers instead of the request's Deliver
};

// The sender of a request. A request from another member is served locally, and never forwarded again.
enum class Asker : std::uint8_t { client, member };

}  // namespace shoal::management
