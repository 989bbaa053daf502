#pragma once
// Collector is the client of an OTLP/HTTP receiver. One thread at a time may use it.

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "host/config/config.hpp"
#include "host/http/http_client.hpp"

namespace shoal::tracing {

class Collector {
 public:
  struct Outcome {
    std::string failure{};  // empty if the request was accepted; it never quotes a header or a response
    // Set if the failure is transient. It is the wait that the receiver has asked for, or 0.
    std::optional<std::chrono::seconds> retry_after{};
    std::uint64_t rejected_spans = 0;  // of an accepted request
  };

  // Requires: the endpoint is set.
  explicit Collector(config::Tracing settings) : settings_(std::move(settings)) {}

  // Fails with `bad_config` if a file of the settings is unusable.
  Result<void> check_files() const;
  // Blocks for up to `timeout_ms`, plus the time to resolve the receiver's name.
  Outcome send(std::string_view request);

 private:
  config::Tracing settings_;
  std::shared_ptr<management::HttpConnection> connection_;
};

}  // namespace shoal::tracing
