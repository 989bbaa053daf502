#pragma once
// A Ruling holds what a cluster's shared journal has decided about its membership. The sharding protocol
// reads the journal (see cluster/sharding/arbitration), and Membership obeys.

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "cluster/membership/outputs.hpp"

namespace shoal::cluster {

struct Ruling {
  bool is_empty() const { return contacts.empty() && !forms_cluster && downed.empty() && !stop; }

  std::set<std::string> contacts{};  // the members' addresses, which a joining node asks besides the seeds
  bool forms_cluster = false;        // this node has won the right to start the cluster
  std::vector<Uid> downed{};
  std::optional<Stop> stop{};  // this node has been downed, or must not join
};

}  // namespace shoal::cluster
