#pragma once
// These functions open the listening socket of an HTTP port.

#include <cstdint>
#include <string>

#include "shoal/base/descriptor.hpp"
#include "shoal/base/result.hpp"

namespace shoal::management {

enum class PortRole : std::uint8_t { management, ingress };

struct ListenAddress {
  std::string address;                   // IPv4, or IPv6 without brackets
  std::uint16_t port = 0;                // 0 selects any free port
  PortRole role = PortRole::management;  // an error names the configuration key of this port
};

struct Listener {
  Descriptor socket;  // non-blocking
  std::uint16_t port = 0;
};

// Fails with `already_exists` if the port is in use, and with `bad_config` if this process cannot bind the
// address.
Result<Listener> listen_on(const ListenAddress& where);

// Checks that the port could be bound now, and fails like `listen_on`. The check does not interfere with a
// server that is starting.
Result<void> check_port(const ListenAddress& where);

bool is_loopback_address(const std::string& address);
// Returns "127.0.0.1:8558" or "[::1]:8558".
std::string host_and_port(const std::string& address, std::uint16_t port);

}  // namespace shoal::management
