#pragma once
// describe_peer names the other end of a TCP connection for the audit log.

#include <string>

namespace shoal::management {

// Returns "10.0.0.7:51234" or "[::1]:51234". With `names_user`, the owner of the client's socket is appended
// if that socket is on this machine and the kernel reports it (sock_diag(7)): "127.0.0.1:51234 (uid 1000)".
std::string describe_peer(int socket, bool names_user);

}  // namespace shoal::management
