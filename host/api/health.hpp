#pragma once
// This file declares the HTTP endpoints for monitoring one host (probes, status and metrics), and the
// endpoint for the OpenAPI document.

#include <string>

#include "host/api/endpoint.hpp"
#include "host/api/status.hpp"

namespace shoal::management {

struct Probe {
  bool is_verbose = false;
};

void describe(Fields& fields, Probe& probe);

namespace endpoints {

inline constexpr Endpoint<Probe, std::string> livez{{
    .method = Method::get,
    .path = "/livez",
    .id = "livez",
    .summary = "Check that the host is alive",
    .access = Access::read,
    .right = Right::none,
    .responses = {{{200, "The host is alive."},
                   {503, "The host needs a restart. The body names the failed checks."}}},
    .errors = {503},
    .content_type = "text/plain; charset=utf-8",
}};

inline constexpr Endpoint<Probe, std::string> readyz{{
    .method = Method::get,
    .path = "/readyz",
    .id = "readyz",
    .summary = "Check that the host is ready",
    .access = Access::read,
    .right = Right::none,
    .responses = {{{200, "The host is ready."},
                   {503, "The host is not ready. The body names the failed checks."}}},
    .errors = {503},
    .content_type = "text/plain; charset=utf-8",
}};

inline constexpr Endpoint<Probe, std::string> healthz{{
    .method = Method::get,
    .path = "/healthz",
    .id = "healthz",
    .summary = "Check the host, its cluster, its topics and its shards",
    .access = Access::read,
    .right = Right::monitor,
    .responses = {{{200, "All checks pass."},
                   {503, "Something needs attention. The body names the failed checks."}}},
    .errors = {503},
    .content_type = "text/plain; charset=utf-8",
}};

inline constexpr Endpoint<Nothing, Status> show_status{{
    .method = Method::get,
    .path = "/v1/status",
    .id = "status",
    .summary = "Show the host's status",
    .access = Access::read,
    .right = Right::monitor,
    .served_by = ServedBy::any_member,
}};

inline constexpr Endpoint<Nothing, std::string> show_metrics{{
    .method = Method::get,
    .path = "/metrics",
    .id = "metrics",
    .summary = "Export the metrics in Prometheus text format",
    .access = Access::read,
    .right = Right::monitor,
    .content_type = "text/plain; version=0.0.4; charset=utf-8",
}};

inline constexpr Endpoint<Nothing, std::string> show_openapi{{
    .method = Method::get,
    .path = "/v1/openapi.json",
    .id = "openapi",
    .summary = "Describe this API in OpenAPI 3.1",
    .access = Access::read,
    .right = Right::monitor,
}};

}  // namespace endpoints
}  // namespace shoal::management
