#pragma once
// These functions identify the two ends of a TCP connection, and the local user who owns the other end.

#include <array>
#include <cstdint>
#include <optional>
#include <string>

#include "shoal/base/descriptor.hpp"

namespace shoal::transport {

// One end of a connection, in network byte order. An IPv4-mapped address is converted to plain IPv4.
struct SocketEnd {
  std::string text() const;  // "10.0.0.7:51234" or "[::1]:51234"

  std::uint8_t family = 0;
  std::uint16_t port = 0;
  std::array<std::uint32_t, 4> address{};
};

// These return nullopt unless the descriptor is an IP socket that has such an end.
std::optional<SocketEnd> local_end(int socket);
std::optional<SocketEnd> remote_end(int socket);

// Opens a channel for queries about sockets (sock_diag(7)), which one thread at a time may use.
Descriptor open_socket_queries();

// Returns the id of the user who owns the other end, if that is a socket on this machine which a process has
// open. A server's end therefore has no owner until it is accepted.
std::optional<std::uint32_t> peer_user(int socket, const Descriptor& queries = open_socket_queries());

// Whether the kernel reports the owners of connected sockets such as this one. Some sandboxes do not.
bool are_users_reported(int socket);

// Whether the id stands for several users. In a user namespace, all users from outside have the same id.
bool is_ambiguous_user(std::uint32_t uid);

}  // namespace shoal::transport
