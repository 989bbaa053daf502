#include "host/http/peer.hpp"

#include <arpa/inet.h>
#include <fmt/core.h>
#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <array>
#include <cstdint>
#include <cstring>
#include <optional>

#include "host/http/listener.hpp"
#include "shoal/base/descriptor.hpp"

namespace shoal::management {
namespace {

// One end of a connection, in network byte order.
struct SocketEnd {
  std::uint8_t family = AF_INET;
  std::uint16_t port = 0;
  std::array<std::uint32_t, 4> address{};
};

// `get_name` is getsockname or getpeername.
std::optional<SocketEnd> socket_end(int socket, int (*get_name)(int, sockaddr*, socklen_t*)) {
  sockaddr_in6 v6{};
  socklen_t size = sizeof v6;
  if (get_name(socket, reinterpret_cast<sockaddr*>(&v6), &size) != 0) return std::nullopt;
  if (v6.sin6_family == AF_INET6) {
    SocketEnd end{AF_INET6, v6.sin6_port};
    std::memcpy(end.address.data(), &v6.sin6_addr, sizeof v6.sin6_addr);
    return end;
  }
  sockaddr_in v4{};
  std::memcpy(&v4, &v6, sizeof v4);
  return SocketEnd{AF_INET, v4.sin_port, {v4.sin_addr.s_addr}};
}

// Returns the owner of the socket that is bound to `source`, and connected to `destination`.
std::optional<std::uint32_t> socket_owner(const std::optional<SocketEnd>& source,
                                          const std::optional<SocketEnd>& destination) {
  if (!source || !destination) return std::nullopt;
  struct {
    nlmsghdr header;
    inet_diag_req_v2 query;
  } request{};
  request.header = {sizeof request, SOCK_DIAG_BY_FAMILY, NLM_F_REQUEST, 0, 0};
  request.query.sdiag_family = source->family;
  request.query.sdiag_protocol = IPPROTO_TCP;
  inet_diag_sockid& id = request.query.id;
  id.idiag_sport = source->port;
  id.idiag_dport = destination->port;
  std::memcpy(id.idiag_src, source->address.data(), sizeof id.idiag_src);
  std::memcpy(id.idiag_dst, destination->address.data(), sizeof id.idiag_dst);
  id.idiag_cookie[0] = id.idiag_cookie[1] = INET_DIAG_NOCOOKIE;
  struct {
    nlmsghdr header;
    inet_diag_msg socket;
  } reply{};
  const Descriptor kernel(::socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_SOCK_DIAG));
  if (::send(kernel.number(), &request, sizeof request, 0) < 0 ||
      ::recv(kernel.number(), &reply, sizeof reply, MSG_DONTWAIT) != sizeof reply)
    return std::nullopt;
  // A socket that its process has closed has no inode, and may be reported with uid 0. For a connection that
  // no longer exists, the kernel falls back to a listener on the same port.
  const bool is_owned = reply.header.nlmsg_type == SOCK_DIAG_BY_FAMILY && reply.socket.idiag_inode != 0 &&
                        reply.socket.id.idiag_dport == destination->port;
  return is_owned ? std::optional(reply.socket.idiag_uid) : std::nullopt;
}

}  // namespace

std::string describe_peer(int socket, bool names_user) {
  const std::optional<SocketEnd> client = socket_end(socket, ::getpeername);
  if (!client) return "a closed connection";
  std::array<char, INET6_ADDRSTRLEN> address{};
  ::inet_ntop(client->family, client->address.data(), address.data(), address.size());
  const std::string text = host_and_port(address.data(), ntohs(client->port));
  const std::optional<std::uint32_t> uid = names_user ? peer_user(socket) : std::nullopt;
  return uid ? fmt::format("{} (uid {})", text, *uid) : text;
}

std::optional<std::uint32_t> peer_user(int socket) {
  return socket_owner(socket_end(socket, ::getpeername), socket_end(socket, ::getsockname));
}

bool are_users_reported(int socket) {
  return socket_owner(socket_end(socket, ::getsockname), socket_end(socket, ::getpeername)).has_value();
}

}  // namespace shoal::management
