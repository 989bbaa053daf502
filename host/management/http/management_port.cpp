#include "host/management/http/management_port.hpp"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

namespace shoal::management {

namespace {

constexpr std::uint32_t loopback_network = 127;  // the first byte of an IPv4 loopback address

Result<int> bind_to(int family, const void* address, socklen_t size) {
  const int socket = ::socket(family, SOCK_STREAM | SOCK_CLOEXEC, 0);
  const int on = 1;
  if (socket >= 0 && ::setsockopt(socket, SOL_SOCKET, SO_REUSEADDR, &on, sizeof(on)) == 0 &&
      ::bind(socket, static_cast<const sockaddr*>(address), size) == 0)
    return socket;
  const int failure = errno;
  if (socket >= 0) ::close(socket);
  return error(failure == EADDRINUSE ? ErrorCode::already_exists : ErrorCode::failed, std::strerror(failure));
}

}  // namespace

Result<BoundPort> bind_port(const std::string& address, std::uint16_t port) {
  sockaddr_in v4{};
  sockaddr_in6 v6{};
  const bool is_v4 = ::inet_pton(AF_INET, address.c_str(), &v4.sin_addr) == 1;
  const bool is_v6 = !is_v4 && ::inet_pton(AF_INET6, address.c_str(), &v6.sin6_addr) == 1;
  const bool is_loopback = is_v4 ? ntohl(v4.sin_addr.s_addr) >> 24U == loopback_network
                                 : is_v6 && IN6_IS_ADDR_LOOPBACK(&v6.sin6_addr);
  if (!is_loopback) {
    return error(ErrorCode::invalid_argument,
                 "the management address \"{}\" is not a loopback address: use 127.0.0.1 or ::1", address);
  }
  v4.sin_family = AF_INET;
  v6.sin6_family = AF_INET6;
  v4.sin_port = v6.sin6_port = htons(port);
  const auto socket = is_v6 ? bind_to(AF_INET6, &v6, sizeof(v6)) : bind_to(AF_INET, &v4, sizeof(v4));
  if (socket) return BoundPort{socket.value(), is_v6};
  return error(socket.error().code,
               "the management port {}:{} could not be opened: {}; stop the process that uses it, or choose "
               "another node.management_port (0: any free one)",
               address, port, socket.error().message);
}

Result<void> check_port(const std::string& address, std::uint16_t port) {
  SHOAL_TRY(bound, bind_port(address, port));
  ::close(bound.socket);
  return success();
}

}  // namespace shoal::management
