#include "host/http/local_users.hpp"

#include <grp.h>
#include <netinet/in.h>
#include <pwd.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <vector>

#include "shoal/base/numbers.hpp"

namespace shoal::management {
namespace {

constexpr std::size_t group_entry_bytes_max = 1024 * 1024;  // it lists all members
constexpr int groups_max = 65'536;                          // Linux's limit for one user

bool is_in_group(uid_t uid, gid_t wanted) {
  passwd entry{};
  passwd* found = nullptr;
  std::array<char, 4096> strings{};
  ::getpwuid_r(uid, &entry, strings.data(), strings.size(), &found);
  if (found == nullptr) return false;
  std::vector<gid_t> groups(groups_max);
  int count = groups_max;
  if (::getgrouplist(found->pw_name, found->pw_gid, groups.data(), &count) < 0) return false;
  groups.resize(static_cast<std::size_t>(count));
  return std::ranges::find(groups, wanted) != groups.end();
}

}  // namespace

Result<std::uint32_t> find_group(const std::string& name) {
  if (const std::optional<std::uint32_t> id = parse_number<std::uint32_t>(name)) return *id;
  group entry{};
  group* found = nullptr;
  std::vector<char> strings(group_entry_bytes_max);
  ::getgrnam_r(name.c_str(), &entry, strings.data(), strings.size(), &found);
  if (found != nullptr) return found->gr_gid;
  return error(ErrorCode::bad_config,
               "node.management_group: this machine has no group {0}: create it with 'groupadd {0}', or name "
               "another",
               name);
}

std::optional<std::uint32_t> LocalUsers::user_of(int socket) const {
  const std::lock_guard lock(mutex_);
  const std::optional<std::uint32_t> uid = transport::peer_user(socket, queries_);
  return uid && transport::is_ambiguous_user(*uid) ? std::nullopt : uid;
}

// A TCP socket that connects to its own address is its own peer.
std::optional<std::uint32_t> LocalUsers::own_user() const {
  const Descriptor socket(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  sockaddr_in loopback{};
  loopback.sin_family = AF_INET;
  loopback.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  auto* address = reinterpret_cast<sockaddr*>(&loopback);
  socklen_t size = sizeof loopback;
  const bool is_connected = ::bind(socket.number(), address, size) == 0 &&
                            ::getsockname(socket.number(), address, &size) == 0 &&
                            ::connect(socket.number(), address, size) == 0;
  return is_connected ? user_of(socket.number()) : std::nullopt;
}

bool LocalUsers::admits(std::optional<std::uint32_t> uid) const {
  return uid && (*uid == 0 || *uid == ::geteuid() || (group_ && is_in_group(*uid, *group_)));
}

}  // namespace shoal::management
