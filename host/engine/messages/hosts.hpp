#pragma once
// Hosts assigns short numbers (HostIndex) to the hosts of a cluster, so that an envelope can refer to a host
// in few bytes. The numbers are local to this process; the wire format and reply tokens use the hosts' 64-bit
// uids.
//
// There is one object per host, shared by all threads. `find` and `uid_of` are lock-free. When `hosts_max`
// numbers are in use, the oldest number of a non-member is reused.

#include <array>
#include <atomic>
#include <cstdint>
#include <mutex>
#include <optional>
#include <vector>

#include "host/engine/messages/envelope.hpp"

namespace shoal::engine {

class Hosts {
 public:
  static constexpr std::size_t hosts_max = 4'096;

  // `self` is the uid of this host, which has the number `this_host`. A uid is never 0.
  explicit Hosts(std::uint64_t self) { uids_[this_host].store(self); }

  // Returns the host's number, and first assigns a number if necessary.
  HostIndex add(std::uint64_t uid);
  // Sets the uids of the current members, whose numbers must not be reused.
  // Requires: there are fewer than `hosts_max` members.
  void keep(std::vector<std::uint64_t> members);

  std::optional<HostIndex> find(std::uint64_t uid) const;
  std::uint64_t uid_of(HostIndex host) const { return uids_[host].load(std::memory_order_acquire); }

 private:
  std::array<std::atomic<std::uint64_t>, hosts_max> uids_{};
  std::atomic<std::size_t> count_{1};  // how many numbers have been assigned so far

  mutable std::mutex mutex_;  // guards the following members
  std::vector<std::uint64_t> members_;
  std::size_t last_ = this_host;
};

}  // namespace shoal::engine
