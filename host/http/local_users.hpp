#pragma once
// LocalUsers identifies the clients of a port on loopback by the owners of their sockets, and decides who
// needs no token: this process's user, root, and the members of one group. [any-thread]

#include <cstdint>
#include <mutex>
#include <optional>
#include <string>

#include "cluster/transport/socket_peer.hpp"
#include "shoal/base/result.hpp"

namespace shoal::management {

// `name` may also be an id. Fails with `bad_config` if no group has that name.
Result<std::uint32_t> find_group(const std::string& name);

class LocalUsers {
 public:
  explicit LocalUsers(std::optional<std::uint32_t> group) : group_(group) {}

  // Returns the owner of the other end of an accepted socket, or nullopt if it is unknown.
  std::optional<std::uint32_t> user_of(int socket) const;
  // Returns what `user_of` reports for a client in this process.
  std::optional<std::uint32_t> own_user() const;
  // Membership is looked up in the system's user database, which may block.
  bool admits(std::optional<std::uint32_t> uid) const;

 private:
  const std::optional<std::uint32_t> group_;
  mutable std::mutex mutex_;  // guards `queries_`
  // It stays open, so that a host that has run out of descriptors still recognizes its operator.
  const Descriptor queries_ = transport::open_socket_queries();
};

}  // namespace shoal::management
