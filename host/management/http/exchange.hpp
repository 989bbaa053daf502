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

// The parts of an HTTP request that the router needs. An absent header is empty, and so is a repeated `host`.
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
  std::string allow;         // the Allow header of a 405
  std::string body;
  // If set, the body is streamed. The function returns the next piece, an empty string if none is available
  // yet, or nothing at the end of the stream.
  std::function<std::optional<std::string>()> next = {};
};

// Passes a function that builds the response to the management thread, so that lanes never write JSON. It is
// copyable, and is called at most once per request, from any thread.
using Deliver = std::function<void(std::function<Response()>)>;

// Either an immediate response, or the promise that `deliver` will be called. After `timeout`, the request
// gets 504.
struct Handling {
  std::optional<Response> response;
  std::chrono::milliseconds timeout{0};
  // While the response is 503, the server retries the request for this long after its arrival.
  std::chrono::milliseconds retry_period{0};
};

// The request of another member is served locally, and never forwarded again.
enum class Asker : std::uint8_t { client, member };

}  // namespace shoal::management
