#pragma once
// A DowningStrategy decides which side of a network partition survives, using only what one side knows.
//
// Each side decides alone, so a rule must never let two sides survive. The voters are the members that are up
// or leaving and have the configured role, if a role is configured. Joining and weakly-up members never vote.
// The surviving side is:
//
//   keep-majority   the side with more than half; in a tie, the side with the lowest address
//   static-quorum   a side with `quorum_size` voters; no side if there are more than 2 · quorum_size - 1
//   keep-oldest     the side with the oldest member, unless it is alone and `down_if_alone` is set
//   down-all        no side
//
// The other side may have moved joining members to up without this side's knowledge. `decide` therefore
// evaluates the rule again for that `worst_case`, and downs this side if it would lose then.
//
// An exiting member does not vote on a side that knows of its exit. Only the member itself starts its exit,
// so its own side knows of the exit by the time the partition is stable. A side that does not know of the
// exit counts the member as a voter of the other side.

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "cluster/member.hpp"

namespace shoal::cluster {

// A member as the strategy sees it. The members of a Split must be sorted by address.
struct SplitMember {
  Uid uid;
  std::string address;
  MemberState state = MemberState::up;
  std::uint64_t up_number = 0;
  bool is_reachable = true;
  bool has_role = true;  // always true if no role is configured
  // The member has acknowledged the very membership state that marks it unreachable, and so is indirectly
  // connected.
  bool has_acknowledged = false;
  Observers observers = {};

  bool is_voter() const { return has_role && (state == MemberState::up || state == MemberState::leaving); }
};
using Split = std::vector<SplitMember>;

enum class Verdict : std::uint8_t { down_unreachable, down_reachable, down_all };

const char* name_of(Verdict verdict);

class DowningStrategy {
 public:
  virtual ~DowningStrategy() = default;
  virtual const char* name() const = 0;
  // Requires: the split has an unreachable member.
  virtual Verdict verdict(const Split& split) const = 0;
};

std::unique_ptr<DowningStrategy> keep_majority();
std::unique_ptr<DowningStrategy> static_quorum(std::uint32_t quorum_size);
std::unique_ptr<DowningStrategy> keep_oldest(bool down_if_alone);
std::unique_ptr<DowningStrategy> down_all();

// Returns the split as the other side may see it in the worst case. All joining members of the other side
// count as up. Members of this side that have never been up count as joining, even if they have begun to
// leave, and so do not vote.
Split worst_case(const Split& split);

// Returns the members that are marked unreachable but are indirectly connected. These are pairs that suspect
// each other, and members with `has_acknowledged`.
std::vector<Uid> indirectly_connected(const Split& split);

struct SplitDecision {
  Verdict verdict = Verdict::down_unreachable;
  std::vector<Uid> indirectly_connected;
  std::vector<Uid> to_down;
};

// Downs the indirectly connected members, and lets the strategy decide on the other members. If at least
// `down_all_ratio` of the voters are indirectly connected, the whole cluster is downed.
SplitDecision decide(const DowningStrategy& strategy, const Split& split, double down_all_ratio);

}  // namespace shoal::cluster
