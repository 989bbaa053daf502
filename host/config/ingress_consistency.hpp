#pragma once
// These rules keep an HTTP port from being opened without the protection that it needs.

#include <string_view>
#include <vector>

#include "host/config/config.hpp"
#include "host/config/value.hpp"

namespace shoal::config {

// Accepts IP:PORT, localhost:PORT or an empty string. Returns the error text, or an empty string.
std::string_view ingress_bind_problem(std::string_view text);
// Accepts an origin exactly as a browser sends it. Returns the error text, or an empty string.
std::string_view origin_problem(std::string_view text);

void check_ingress(const Config& config, std::vector<Problem>& problems);

}  // namespace shoal::config
