#pragma once
// These functions bind the socket of the management HTTP server.

#include <cstdint>
#include <string>

#include "shoal/base/result.hpp"

namespace shoal::management {

struct BoundPort {
  int socket = -1;  // bound but not listening yet; the caller must close it
  bool is_v6 = false;
};

// Fails with `invalid_argument` if the address is not an IPv4 or IPv6 loopback address, and with
// `already_exists` if the port is in use.
Result<BoundPort> bind_port(const std::string& address, std::uint16_t port);

// Checks that the port could be bound now, and fails like `bind_port`. The check does not interfere with a
// server that is starting.
Result<void> check_port(const std::string& address, std::uint16_t port);

}  // namespace shoal::management
