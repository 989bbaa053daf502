#pragma once
// The port that the management server listens on, as a socket.

#include <cstdint>
#include <string>

#include "shoal/base/result.hpp"

namespace shoal::management {

struct BoundPort {
  int socket = -1;  // does not listen yet; who gets it closes it
  bool is_v6 = false;
};

// invalid_argument: the address is no loopback address, IPv4 or IPv6; already_exists: the port is taken.
Result<BoundPort> bind_port(const std::string& address, std::uint16_t port);

// Whether it could be bound now, with the same errors. A server that starts meanwhile is not disturbed.
Result<void> check_port(const std::string& address, std::uint16_t port);

}  // namespace shoal::management
