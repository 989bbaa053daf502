#pragma once
// MemberTable holds all incarnations that a node knows. An incarnation is one run of a node's process,
// identified by a random uid. Live members are sorted by uid, which is also the order of the bits in
// Agreement. Removed members remain as tombstones, so that late gossip cannot resurrect them.
//
// Each node has one table, which is not thread-safe. References and indices are valid until the next `merge`,
// `remove` or `prune`. There is one entry per admitted member, and a tombstone expires after `tombstone_ms`.

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "cluster/member.hpp"

namespace shoal::cluster {

// A member as it is gossiped. A tombstone carries its age rather than a time, because the nodes' clocks
// differ.
struct Record {
  Member member;
  std::int64_t removed_age_ms = 0;
};

class MemberTable {
 public:
  // Members are divided into buckets by uid, and each bucket has a hash. Two nodes compare these hashes, and
  // exchange only the buckets that differ.
  static constexpr std::size_t bucket_count = 64;
  using Buckets = std::array<std::uint64_t, bucket_count>;
  using UidsOfBuckets = std::array<std::vector<Uid>, bucket_count>;

  // Says how a merge changed one member. `was` is empty if the member was unknown.
  struct Change {
    // Whether the merge changed anything.
    bool news = false;
    bool view_changed = false;
    std::optional<MemberState> was;
    bool was_unreachable = false;
  };

  explicit MemberTable(std::int64_t tombstone_ms) : tombstone_ms_(tombstone_ms) {}

  Change merge(const Record& told, std::int64_t now_ms);
  // Forgets tombstones older than `tombstone_ms`.
  void prune(std::int64_t now_ms);

  const std::vector<Member>& members() const { return members_; }
  const Member* find(Uid uid) const;
  const Member* find_address(const std::string& address) const;
  // Returns the index of a live member in `members()`, which is also the index of that member's bit.
  std::optional<std::size_t> rank_of(Uid uid) const;
  bool is_removed(Uid uid) const { return tombstones_.contains(uid); }
  std::size_t removed_count() const { return tombstones_.size(); }
  std::vector<Record> removed(std::int64_t now_ms) const;
  // Returns a live member or a tombstone in the form in which it is gossiped.
  std::optional<Record> record_of(Uid uid, std::int64_t now_ms) const;
  // Returns the members, including tombstones, in the hash buckets whose bit is set in `mask`.
  UidsOfBuckets uids_of_buckets(std::uint64_t mask) const;

  // These are hashes over the live members. Nodes with equal `content` have equal tables. `view` covers only
  // what gossip must converge on: states, up numbers and reachability.
  std::uint64_t content() const { return content_; }
  std::uint64_t view() const { return view_; }
  const Buckets& buckets() const { return buckets_; }
  static std::size_t bucket_of(Uid uid);

 private:
  struct Tombstone {
    Member member;
    std::int64_t removed_ms;
  };

  Change bury(const Record& told, std::int64_t now_ms);
  // Returns the index at which the uid is, or would be inserted.
  std::size_t place_of(Uid uid) const;
  bool stands_at(std::size_t place, Uid uid) const { return place < uids_.size() && uids_[place] == uid; }
  void add_hashes(const Member& member);
  void take_hashes(const Member& member);

  std::int64_t tombstone_ms_;
  std::vector<Member> members_;          // sorted by uid
  std::vector<Uid> uids_;                // the members' uids, contiguous for fast search
  std::map<Uid, Tombstone> tombstones_;  // ordered, so that messages are deterministic
  std::uint64_t content_ = 0;            // this hash and the next are sums of the members' hashes
  std::uint64_t view_ = 0;
  Buckets buckets_{};
};

}  // namespace shoal::cluster
