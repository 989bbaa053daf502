#include "cluster/transport/socket_peer.hpp"

#include <arpa/inet.h>
#include <fmt/core.h>
#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <cstring>
#include <sstream>

#include "shoal/base/files.hpp"

namespace shoal::transport {
namespace {

constexpr std::uint32_t overflow_uid_default = 65'534;
constexpr std::size_t kernel_file_bytes_max = 16 * 1024;

// `get_name` is getsockname or getpeername.
std::optional<SocketEnd> socket_end(int socket, int (*get_name)(int, sockaddr*, socklen_t*)) {
  sockaddr_in6 v6{};
  socklen_t size = sizeof v6;
  if (get_name(socket, reinterpret_cast<sockaddr*>(&v6), &size) != 0) return std::nullopt;
  if (v6.sin6_family == AF_INET6) {
    SocketEnd end{AF_INET6, v6.sin6_port};
    std::memcpy(end.address.data(), &v6.sin6_addr, sizeof v6.sin6_addr);
    return IN6_IS_ADDR_V4MAPPED(&v6.sin6_addr) ? SocketEnd{AF_INET, end.port, {end.address.back()}} : end;
  }
  if (v6.sin6_family != AF_INET) return std::nullopt;
  sockaddr_in v4{};
  std::memcpy(&v4, &v6, sizeof v4);
  return SocketEnd{AF_INET, v4.sin_port, {v4.sin_addr.s_addr}};
}

// Returns the owner of the socket that is bound to `source`, and connected to `destination`.
std::optional<std::uint32_t> socket_owner(const std::optional<SocketEnd>& source,
                                          const std::optional<SocketEnd>& destination,
                                          const Descriptor& queries) {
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
  // The kernel queues its one reply before `send` returns.
  if (::send(queries.number(), &request, sizeof request, 0) < 0 ||
      ::recv(queries.number(), &reply, sizeof reply, MSG_DONTWAIT) != sizeof reply)
    return std::nullopt;
  // A socket that its process has closed has no inode, and may be reported with uid 0. For a connection that
  // no longer exists, the kernel falls back to a listener on the same port.
  const inet_diag_sockid& found = reply.socket.id;
  const bool is_owned = reply.header.nlmsg_type == SOCK_DIAG_BY_FAMILY && reply.socket.idiag_inode != 0 &&
                        found.idiag_sport == source->port && found.idiag_dport == destination->port;
  return is_owned ? std::optional(reply.socket.idiag_uid) : std::nullopt;
}

// The stream is empty if the file cannot be read.
std::istringstream kernel_file(const char* path) {
  const Result<std::string> text = read_file(path, kernel_file_bytes_max);
  return std::istringstream(text ? text.value() : "");
}

// See user_namespaces(7). Only a map whose first range has every id leaves no user out.
std::optional<std::uint32_t> id_of_unmapped_users() {
  std::uint32_t inside = 0;
  std::uint32_t outside = 0;
  std::uint32_t count = 0;
  kernel_file("/proc/self/uid_map") >> inside >> outside >> count;
  if (count == UINT32_MAX) return std::nullopt;
  std::uint32_t uid = 0;
  return kernel_file("/proc/sys/kernel/overflowuid") >> uid ? uid : overflow_uid_default;
}

}  // namespace

std::string SocketEnd::text() const {
  std::array<char, INET6_ADDRSTRLEN> name{};
  ::inet_ntop(family, address.data(), name.data(), name.size());
  if (family == AF_INET6) return fmt::format("[{}]:{}", name.data(), ntohs(port));
  return fmt::format("{}:{}", name.data(), ntohs(port));
}

std::optional<SocketEnd> local_end(int socket) { return socket_end(socket, ::getsockname); }

std::optional<SocketEnd> remote_end(int socket) { return socket_end(socket, ::getpeername); }

Descriptor open_socket_queries() {
  return Descriptor(::socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_SOCK_DIAG));
}

std::optional<std::uint32_t> peer_user(int socket, const Descriptor& queries) {
  const std::optional<std::uint32_t> uid = socket_owner(remote_end(socket), local_end(socket), queries);
  // A reset frees the other end's port, so the query may have found another user's connection.
  return remote_end(socket) ? uid : std::nullopt;
}

bool are_users_reported(int socket) {
  return socket_owner(local_end(socket), remote_end(socket), open_socket_queries()).has_value();
}

bool is_ambiguous_user(std::uint32_t uid) {
  static const std::optional<std::uint32_t> unmapped = id_of_unmapped_users();
  return uid == unmapped;
}

}  // namespace shoal::transport
