#pragma once
// An HTTP request and its response as plain values, and the two ways in which a handler responds.

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "host/management/api/host_api.hpp"

namespace shoal::management {

// The parts of an HTTP request that the routes need. A header that is absent is empty; `host` also where it
// came twice.
struct Request {
  std::string method;
  std::string target;  // as sent: origin or absolute form
  std::optional<std::string> host;
  std::optional<std::string> origin;
  std::optional<std::string> content_type;
  std::optional<std::string> traceparent;
  std::string body;
  std::vector<std::string> idempotency_keys = {};  // one for each Idempotency-Key header
};

struct Response {
  unsigned status = 200;
  std::string content_type;  // empty: no body
  std::string allow;         // of 405
  std::string body;
  // Not empty: the body comes piece by piece, for as long as the client stays. Gives what is there now, an
  // empty text where there is nothing, and nothing at the end.
  std::function<std::optional<std::string>()> next = {};
};

// Hands the making of a response over to the management thread. Copyable; called at most once for a request,
// from any thread. It exists so that a lane which answers does not also write JSON.
using Deliver = std::function<void(std::function<Response()>)>;

// Either a response, or the promise that `deliver` is called; after `timeout` the request is answered with
// 504.
struct Handling {
  std::optional<Response> response;
  std::chrono::milliseconds timeout{0};
  // While the response is 503, the server repeats the request for so long after it came.
  std::chrono::milliseconds retry_period{0};
};

// Another member gets what this host has itself: its request is never passed on.
enum class Asker : std::uint8_t { client, member };

}  // namespace shoal::management
