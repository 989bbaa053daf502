#pragma once
// An Endpoint is a service that the configuration allows entities to call. It sends requests with libcurl,
// and keeps the connections alive.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "bulkhead.hpp"
#include "shoal/errors.hpp"
#include "shoal/fields.hpp"
#include "shoal/http.hpp"

namespace shoal::http {

// The limit for a response, which is also the host's limit for a reply.
inline constexpr std::size_t response_bytes_max = 1024 * 1024;

// The table `config.endpoints.NAME`.
struct EndpointSettings {
  std::string url;
  std::optional<std::string> bearer_file;
  std::optional<std::string> ca_file;
  std::string timeout = "10s";
  std::optional<std::set<std::uint32_t>> retry_statuses;
  std::optional<std::uint32_t> connections_max;  // the number of concurrent calls; unlimited if absent
  SHOAL_FIELDS(EndpointSettings, url, bearer_file, ca_file, timeout, retry_statuses, connections_max)
  SHOAL_DEFAULTED(EndpointSettings, timeout)
};

// A response, or why there is none. After `overloaded` and `unavailable`, the request is worth repeating.
struct Outcome {
  Status status = Status::ok;
  std::string error{};
  HttpResponse response{};
};

Outcome response_too_large();

class Endpoint {
 public:
  // Throws ConfigError if a setting is invalid, or a file cannot be read. [control]
  Endpoint(const std::string& name, EndpointSettings settings);
  ~Endpoint();

  Bulkhead& bulkhead() { return bulkhead_; }
  // Blocks for up to `timeout`. Requires: the caller has a permit of the bulkhead. [any-thread]
  Outcome call(const HttpRequest& request, std::optional<std::string_view> request_id,
               std::optional<std::string_view> traceparent);

 private:
  class Library;
  class Connection;

  std::unique_ptr<Connection> take_connection();
  bool is_retried(std::uint32_t status) const;

  const std::unique_ptr<Library> library_;
  EndpointSettings settings_;
  Bulkhead bulkhead_;
  std::mutex mutex_;
  std::vector<std::unique_ptr<Connection>> idle_;  // at most one for each thread of the type's pool
};

}  // namespace shoal::http
