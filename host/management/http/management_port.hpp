#pragma once
// Binds the socket of the management server.

#include <cstdint>
#include <string>

#include "shoal/base/result.hpp"

namespace shoal::management {

struct BoundPort {
  int socket = -1;  // not listening yet; the caller closes it
  bool is_v6 = false;
};

// invalid_argument: the address is not an IPv4 or IPv6 loopback address. already_exists: the port is in use.
Result<BoundPort> bind_port(const std::string& address, std::uint16_t port);

// Checks that the port could be bound now, with the same errors. It does not interfere with a server that is
// starting.
Result<void> check_port(const std::string& address, std::uint16_t port);

}  // namespace shoal::management
