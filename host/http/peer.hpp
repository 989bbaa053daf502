#pragma once
// These functions identify the other end of a TCP connection.

#include <cstdint>
#include <optional>
#include <string>

namespace shoal::management {

// Returns "10.0.0.7:51234" or "[::1]:51234". With `names_user`, the owner of the client's socket is appended
// if `peer_user` knows it: "127.0.0.1:51234 (uid 1000)".
std::string describe_peer(int socket, bool names_user);

// Returns the id of the user who owns the other end, if that is a socket on this machine which a process has
// open. A server's end therefore has no owner until it is accepted.
std::optional<std::uint32_t> peer_user(int socket);

// Whether the kernel reports the owners of connected sockets such as this one (sock_diag(7)). Some sandboxes
// do not.
bool are_users_reported(int socket);

}  // namespace shoal::management
