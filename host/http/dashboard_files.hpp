#pragma once
// These functions serve the dashboard's static files (host/dashboard), which are built into the program. The
// files hold no data, and so need no token. [any-thread]

#include <span>
#include <string_view>

#include "host/http/exchange.hpp"

namespace shoal::management {

struct DashboardFile {
  std::string_view path;  // relative to /ui/
  std::string_view bytes;
  bool is_gzipped = false;
};

// The build generates this function.
std::span<const DashboardFile> dashboard_files();

// Whether the request is a GET or a HEAD for `/`, `/ui` or a path below `/ui/`.
bool is_for_dashboard(const Request& request);
// Returns a file, a redirect to `/ui/`, or 404. Requires: `is_for_dashboard(request)`.
Response dashboard_response(const Request& request);

}  // namespace shoal::management
