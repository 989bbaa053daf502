#pragma once
// Member: what a node knows about one incarnation of one node, and how two such records are merged.
//
// A member is a state-based CRDT: `merge` is commutative, associative and idempotent, so all nodes converge
// even if gossip is reordered, duplicated or relayed. Every field is monotonic:
//
//   joining ─► weakly-up ─► up ─► leaving ─► exiting ─► down ─► removed     steps may be skipped
//
//   state                  the later one wins
//   up_number              the smaller non-zero one wins
//   refutation, observers  the higher refutation wins, with its observers; if equal, the observers are united
//   unreachable_through    the higher one wins
//
// `removed` overrides everything else: a tombstone has no health and no up number.

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "shoal/base/ids.hpp"

namespace shoal::cluster {

// 64 random bits that a process draws at startup, so every restart is a new incarnation. 0 means no node.
using Uid = StrongId<struct UidTag, std::uint64_t>;

enum class MemberState : std::uint8_t { joining, weakly_up, up, leaving, exiting, down, removed };

const char* name_of(MemberState state);

// The part of a member that is constant during an incarnation.
struct Profile {
  std::string name;
  std::string address;  // the advertised host:port
  Uid uid;
  std::vector<std::string> roles;

  bool has_role(const std::string& role) const;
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
  std::array<Uid, observers_max> uids_{};  // ascending; unused ones are 0
  std::uint8_t size_ = 0;
};

// The reachability of an incarnation. Only the incarnation itself increments its refutation number, which
// cancels all suspicions of lower numbers.
struct Health {
  // No refutation can exceed this value, so a quarantined incarnation is permanently unreachable.
  static constexpr std::uint32_t quarantined = 0xffffffffU;

  std::uint32_t refutation = 0;
  std::uint32_t unreachable_through = 0;  // unreachable while the refutation number is below this
  Observers observers;                    // for the current refutation number

  bool is_unreachable() const { return unreachable_through > refutation; }
  bool is_suspect() const { return !observers.empty(); }
  friend bool operator==(const Health&, const Health&) = default;
};

struct Member {
  std::shared_ptr<const Profile> profile;  // never null
  MemberState state = MemberState::joining;
  std::uint64_t up_number = 0;  // assigned in ascending order when it becomes up; 0 before
  Health health;

  Uid uid() const { return profile->uid; }
};

// Merges `told` into `known`, and returns true if `known` changed. Requires: both are the same incarnation.
bool merge(Member& known, const Member& told);

// `content_hash` covers the whole record. `view_hash` covers what members must agree on before the leader
// acts: state, up number and reachability. A refuted suspicion does not change it.
std::uint64_t content_hash(const Member& member);
std::uint64_t view_hash(const Member& member);

}  // namespace shoal::cluster
