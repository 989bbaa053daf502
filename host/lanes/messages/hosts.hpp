#pragma once
// Hosts: short numbers for the hosts of a cluster, so that an envelope can name one. A number means something
// in this process only; the wire and reply tokens have the uid. It also knows the members' sinks.
//
// One of a host, shared by all threads. `find` and `uid_of` take no lock. Bounded by `hosts_max`: then the
// oldest number of a host that is no member is used again.

#include <array>
#include <atomic>
#include <cstdint>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "host/lanes/messages/envelope.hpp"

namespace shoal::lanes {

class Hosts {
 public:
  static constexpr std::size_t hosts_max = 4'096;

  // `self` is the uid of this host, which has the number `this_host`. No uid is 0.
  explicit Hosts(std::uint64_t self) { uids_[this_host].store(self); }

  // The number of the host, which is new if it had none.
  HostIndex add(std::uint64_t uid);
  // These hosts are members, and keep their numbers. Requires: fewer than `hosts_max`.
  void keep(std::vector<std::uint64_t> members);

  std::optional<HostIndex> find(std::uint64_t uid) const;
  std::uint64_t uid_of(HostIndex host) const { return uids_[host].load(std::memory_order_acquire); }

  // The names of the sinks that any member has.
  void set_sinks(std::vector<std::string> sinks);
  bool has_sink(std::string_view name) const;

 private:
  std::array<std::atomic<std::uint64_t>, hosts_max> uids_{};
  std::atomic<std::size_t> count_{1};  // of the numbers that were ever given

  mutable std::mutex mutex_;  // of what follows
  std::vector<std::uint64_t> members_;
  std::vector<std::string> sinks_;
  std::size_t last_ = this_host;
};

}  // namespace shoal::lanes
