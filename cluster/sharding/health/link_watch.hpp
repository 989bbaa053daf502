#pragma once
// LinkWatch finds broken links: pairs of members that cannot talk to each other, although a third member
// reaches both. Membership ignores such a fault, because it also probes indirectly.
//
// A member pings every other member once per round. In a large cluster it pings only a few in turn, for as
// long as neither end has anything to report. Silence is counted in rounds, so a pause of this host blames
// nobody. The object holds the last ping of each member.

#include <cstdint>
#include <map>
#include <set>
#include <vector>

#include "cluster/sharding/protocol/home_table.hpp"
#include "cluster/sharding/protocol/member_list.hpp"
#include "cluster/sharding/protocol/outputs.hpp"

namespace shoal::sharding {

class LinkWatch {
 public:
  static constexpr std::int64_t round_ms = 1'000;

  // This host's situation in a round.
  struct Self {
    Uid coordinator;  // 0 if there is none
    bool lacks_journal = false;
  };

  // All arguments must outlive this object.
  LinkWatch(const Config& config, const MemberList& member_list, const HomeTable& table)
      : config_(config), member_list_(member_list), table_(table) {}

  void take(Uid from, const Ping& ping);
  // Runs a round, if one is due.
  void step(const Self& self, std::int64_t now_ms, Outputs& outputs);

  // The following results are as of the last round.
  //
  // The members to which this host's link is broken, in either direction.
  const std::set<Uid>& broken() const { return broken_; }
  // The members that should leave the coordinator's role to another member.
  const std::set<Uid>& deferring() const { return deferring_; }
  // On the coordinator, the members that must give up their shards: one end of each broken link.
  const std::vector<Uid>& sidelined() const { return own_.sidelined; }
  // Whether this host is such a member.
  bool is_sidelined() const { return is_sidelined_; }

 private:
  struct Peer {
    Ping last;
    std::uint32_t silent_rounds = 0;
    std::uint32_t evidence =
        0;  // rises in each round in which only others hear the peer, and falls otherwise
    bool has_pinged = false;
    bool is_broken = false;
  };
  using Graph = std::map<Uid, std::set<Uid>>;  // the other ends of each member's broken links

  void follow_members();
  void judge_peers();
  const Ping* ping_of(Uid member) const;
  bool has_role(Uid member) const;
  bool lacks_journal(Uid member) const;
  Graph broken_links() const;
  std::set<Uid> find_deferring(const Graph& links) const;
  std::vector<Uid> choose_sidelined(Graph links) const;

  const Config& config_;
  const MemberList& member_list_;
  const HomeTable& table_;
  std::map<Uid, Peer> peers_;
  std::int64_t next_round_ms_ = 0;
  std::uint32_t round_ = 0;
  std::uint32_t skipped_rounds_ = 0;  // between two pings to the same member, while all is well
  Ping own_;
  std::set<Uid> broken_;
  std::set<Uid> deferring_;
  bool is_sidelined_ = false;
};

}  // namespace shoal::sharding
