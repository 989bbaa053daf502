#include "host/http/listener.hpp"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <cerrno>
#include <cstring>
#include <limits>
#include <utility>

namespace shoal::management {

namespace {

constexpr std::uint32_t loopback_network = 127;  // the first byte of an IPv4 loopback address

Error cannot_listen(const ListenAddress& where, int failure) {
  const bool is_ingress = where.role == PortRole::ingress;
  const bool is_in_use = failure == EADDRINUSE;
  return error(is_in_use ? ErrorCode::already_exists : ErrorCode::bad_config,
               "the {} port {} could not be opened: {}; {}choose another {}",
               is_ingress ? "ingress" : "management", host_and_port(where.address, where.port),
               std::strerror(failure), is_in_use ? "stop the process that uses it, or " : "",
               is_ingress ? "ingress.bind" : "node.management_port (0: any free one)");
}

Result<Descriptor> bind_to(const ListenAddress& where) {
  sockaddr_in v4{};
  sockaddr_in6 v6{};
  const bool is_v4 = ::inet_pton(AF_INET, where.address.c_str(), &v4.sin_addr) == 1;
  if (!is_v4 && ::inet_pton(AF_INET6, where.address.c_str(), &v6.sin6_addr) != 1)
    return cannot_listen(where, EADDRNOTAVAIL);
  v4.sin_family = AF_INET;
  v6.sin6_family = AF_INET6;
  v4.sin_port = v6.sin6_port = htons(where.port);
  const auto* address = is_v4 ? reinterpret_cast<sockaddr*>(&v4) : reinterpret_cast<sockaddr*>(&v6);
  Descriptor socket(::socket(address->sa_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  const int on = 1;
  if (socket.number() < 0 || ::setsockopt(socket.number(), SOL_SOCKET, SO_REUSEADDR, &on, sizeof(on)) != 0 ||
      ::bind(socket.number(), address, is_v4 ? sizeof(v4) : sizeof(v6)) != 0)
    return cannot_listen(where, errno);
  return socket;
}

}  // namespace

Result<Listener> listen_on(const ListenAddress& where) {
  SHOAL_TRY(socket, bind_to(where));
  sockaddr_in6 bound{};  // the port has the same offset in both families
  socklen_t size = sizeof(bound);
  // The kernel lowers the length of the accept queue to net.core.somaxconn.
  if (::listen(socket.number(), std::numeric_limits<int>::max()) != 0 ||
      ::getsockname(socket.number(), reinterpret_cast<sockaddr*>(&bound), &size) != 0)
    return cannot_listen(where, errno);
  return Listener{std::move(socket), ntohs(bound.sin6_port)};
}

Result<void> check_port(const ListenAddress& where) {
  SHOAL_TRYV(bind_to(where));
  return success();
}

bool is_loopback_address(const std::string& address) {
  in_addr v4{};
  in6_addr v6{};
  if (::inet_pton(AF_INET, address.c_str(), &v4) == 1) return ntohl(v4.s_addr) >> 24U == loopback_network;
  return ::inet_pton(AF_INET6, address.c_str(), &v6) == 1 && IN6_IS_ADDR_LOOPBACK(&v6);
}

std::string host_and_port(const std::string& address, std::uint16_t port) {
  const bool is_v6 = address.find(':') != std::string::npos;
  return is_v6 ? fmt::format("[{}]:{}", address, port) : fmt::format("{}:{}", address, port);
}

}  // namespace shoal::management
