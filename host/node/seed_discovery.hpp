#pragma once
// SeedDiscovery decides whom a joining host asks, and when it may form a cluster.
//
// - A seed whose name has several addresses stands for all of them, in ascending order. DNS may still be
//   incomplete, so a host that finds itself first in this way waits until the answers have been stable for
//   the seed timeout. All those addresses must then confirm that they are in no cluster, because a host that
//   is added later may have the lowest address, and may not reach the others at first.
// - A former member also asks the members that it knew, and never forms a cluster by timeout.
// - Once a node has answered at an address, it is asked at the address that it advertises. Its replies are
//   attributed to that address, and it accepts only one connection from this host.
//
// Memory is proportional to the number of addresses. [membership]

#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "cluster/membership/joiner.hpp"
#include "cluster/transport/transport.hpp"
#include "host/node/former_members.hpp"

namespace shoal::node {

class SeedDiscovery {
 public:
  // `transport` must outlive this object. `former` is set if this host has been a member.
  SeedDiscovery(transport::Transport& transport, std::optional<NamesByAddress> former)
      : transport_(transport), former_(std::move(former)) {}

  // The next three functions are called while the host is not a member. They never block.
  void on_change(const transport::Change& change, std::int64_t now_ms);
  void on_message(const transport::Node& from, std::int64_t now_ms);
  cluster::Seeds poll(const cluster::JoinConfig& config, std::int64_t now_ms);

  // Says what the host is waiting for, and what the operator can do. [any-thread]
  std::string status() const;

 private:
  struct Alias {
    transport::Node node;
    std::int64_t since_ms = 0;
  };

  std::vector<std::string> expand(const std::string& seed);
  std::string advertised_at(const std::string& address, std::int64_t now_ms);
  std::string describe(const cluster::Seeds& seeds, std::int64_t now_ms) const;

  transport::Transport& transport_;
  std::optional<NamesByAddress> former_;
  std::vector<std::string> expanded_;  // the seeds' addresses according to DNS
  std::int64_t expanded_since_ms_ = 0;
  bool needs_agreement_ = false;  // this host never forms a cluster by timeout
  std::string dns_issues_;
  std::set<std::string> unresolved_;
  std::map<std::string, Alias> aliases_;                // keyed by the address at which the node has answered
  std::map<std::string, std::int64_t> silent_from_ms_;  // for each address that is being asked

  mutable std::mutex mutex_;  // guards `status_`
  std::string status_ = "run 'shoal cluster join HOST:PORT'";
};

}  // namespace shoal::node
