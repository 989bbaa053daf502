#pragma once
// A ClusterRecord says who uses a journal. The owner of the coordinator's log appends one when it takes over
// and whenever the members change, and a Renewal in every second in which it has nothing else to write. Only
// the last ClusterRecord is valid. See ../arbitration/README.md.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "cluster/sharding/protocol/home.hpp"

namespace shoal::sharding {

inline constexpr std::int64_t renewal_interval_ms = 1'000;
// A claim that has not been renewed for this long may be taken over by any host.
inline constexpr std::int64_t claim_timeout_ms = 5'000;

struct ListedMember {
  Uid uid;
  std::string name;
  std::string address;
  friend bool operator==(const ListedMember&, const ListedMember&) = default;
};

struct ClusterName {
  std::string name{};
  std::string renamed_from{};  // a former name, whose journal the cluster may take over
};

struct ClusterRecord {
  static constexpr std::size_t downed_max = 1'024;

  bool lists(Uid member) const { return std::ranges::count(members, member, &ListedMember::uid) > 0; }
  bool is_downed(Uid member) const { return std::ranges::count(downed, member) > 0; }
  // Forgets the oldest entry if the list is full.
  void down(Uid member) {
    if (is_downed(member)) return;
    if (downed.size() == downed_max) downed.erase(downed.begin());
    downed.push_back(member);
  }
  bool is_standalone() const { return !data_directory_id.empty(); }

  Uid writer{};
  std::string cluster{};            // the cluster's name; may be empty in an old journal of standalone hosts
  std::string data_directory_id{};  // set if the writer is a standalone host
  // The hosts that may be running shards, including downed ones until their leases have expired. The list is
  // empty after the last host has stopped in order.
  std::vector<ListedMember> members{};
  std::vector<Uid> downed{};  // oldest first
  friend bool operator==(const ClusterRecord&, const ClusterRecord&) = default;
};

struct Renewal {
  // An estimate of the space that a renewal takes in the log, most of which is framing.
  static constexpr std::size_t log_bytes = 256;
  friend bool operator==(const Renewal&, const Renewal&) = default;
};

}  // namespace shoal::sharding
