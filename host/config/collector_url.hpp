#pragma once
// This file parses `tracing.endpoint`, the URL of an OTLP/HTTP receiver.

#include <optional>
#include <string>
#include <string_view>

#include "host/config/cluster_values.hpp"

namespace shoal::config {

struct CollectorUrl {
  bool uses_tls = false;
  HostPort address;
  std::string path;  // ends with /v1/traces, which is appended if the URL lacks it
};

// Rejects user information and queries, because the URL appears in logs and in the status.
std::optional<CollectorUrl> read_collector_url(std::string_view text);

// Accepts such a URL or an empty string. Returns the error text, or an empty string.
std::string_view collector_url_problem(std::string_view text);

}  // namespace shoal::config
