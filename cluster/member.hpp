#pragma once
// A Member holds what a node knows about one incarnation of one node. An incarnation is one run of a node's
// process, identified by a random uid.
//
// A Member is a state-based CRDT: `merge` is commutative, associative and idempotent, so all nodes converge
// even if gossip is reordered, duplicated or relayed. Every field is monotonic:
//
//   joining ─► weakly-up ─► up ─► leaving ─► exiting ─► down ─► removed     steps may be skipped
//
//   state                  the later state wins
//   up_number              the smaller non-zero number wins
//   refutation, observers  the higher refutation wins, with its observers; if equal, the observers are united
//   unreachable_through    the higher value wins
//
// `removed` overrides everything else: a tombstone has no health and no up number.

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "shoal/base/ids.hpp"

namespace shoal::cluster {

// 64 random bits that a process draws at startup, so every restart is a new incarnation. 0 means no node.
using Uid = StrongId<struct UidTag, std::uint64_t>;

enum class MemberState : std::uint8_t { joining, weakly_up, up, leaving, exiting, down, removed };

const char* name_of(MemberState state);

// A node's zone is gossiped as a role with this prefix, which nodes of every release relay.
inline constexpr std::string_view zone_role_prefix = "_zone_";

// The part of a member that is constant during an incarnation.
struct Profile {
  std::string name;
  std::string address;  // the address that the node advertises, as host:port
  Uid uid;
  std::vector<std::string> roles;
  // The node's own DowningConfig::stable_after_ms, or 0 if it adopts the cluster's. Membership sets it.
  std::uint32_t stable_after_ms = 0;
  std::string release{};  // of Shoal, such as "0.1.0"

  bool has_role(const std::string& role) const;
  std::string_view zone() const;  // empty if the node has none
};

// The nodes that suspect an incarnation of having failed. Only the `observers_max` smallest uids are stored.
class Observers {
 public:
  static constexpr std::size_t observers_max = 4;

  void insert(Uid observer);
  bool contains(Uid observer) const;
  std::size_t size() const { return size_; }
  bool empty() const { return size_ == 0; }
  const Uid* begin() const { return uids_.data(); }
  const Uid* end() const { return uids_.data() + size_; }
  friend bool operator==(const Observers&, const Observers&) = default;

 private:
  std::array<Uid, observers_max> uids_{};  // in ascending order; unused elements are 0
  std::uint8_t size_ = 0;
};

// The reachability of an incarnation, as in SWIM. A suspected incarnation refutes the suspicion by
// incrementing its refutation number, which no other node may do. That cancels all suspicions of lower
// numbers.
struct Health {
  // No refutation number can exceed this value. An incarnation whose `unreachable_through` has this value is
  // quarantined, that is, permanently unreachable.
  static constexpr std::uint32_t quarantined = 0xffffffffU;

  std::uint32_t refutation = 0;
  std::uint32_t unreachable_through = 0;  // the member is unreachable while `refutation` is below this
  // The nodes that suspect the member at the current refutation number.
  Observers observers;

  bool is_unreachable() const { return unreachable_through > refutation; }
  bool is_suspect() const { return !observers.empty(); }
  friend bool operator==(const Health&, const Health&) = default;
};

struct Member {
  std::shared_ptr<const Profile> profile;  // never null
  MemberState state = MemberState::joining;
  std::uint64_t up_number = 0;  // orders the members by when they became up; 0 until then
  Health health;

  Uid uid() const { return profile->uid; }
};

// Merges `told` into `known`, and returns true if `known` changed.
// Requires: both describe the same incarnation.
bool merge(Member& known, const Member& told);

// `content_hash` covers the whole Member. `view_hash` covers what the members must agree on before the leader
// acts: state, up number and reachability. A suspicion that was refuted does not change `view_hash`.
std::uint64_t content_hash(const Member& member);
std::uint64_t view_hash(const Member& member);

}  // namespace shoal::cluster
