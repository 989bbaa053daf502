#include "cluster/sharding/health/link_watch.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

namespace shoal::sharding {

namespace {

// A member is silent after this many rounds without its ping.
constexpr std::uint32_t silent_rounds_min = 3;
// When a member dies, the others stop hearing it within a round, but their last pings still vouch for it. The
// evidence for a broken link must outlast that.
constexpr std::uint32_t evidence_max = 4;

constexpr std::uint32_t quiet_pings_max = 8;  // per round

bool lists(const std::vector<Uid>& members, Uid member) {
  return std::ranges::find(members, member) != members.end();
}

}  // namespace

void LinkWatch::take(Uid from, const Ping& ping) {
  const auto found = peers_.find(from);
  if (found == peers_.end()) return;
  found->second.last = ping;
  found->second.silent_rounds = 0;
  found->second.has_pinged = true;
}

void LinkWatch::step(const Self& self, std::int64_t now_ms, Outputs& outputs) {
  if (now_ms < next_round_ms_) return;
  next_round_ms_ = std::max(next_round_ms_, now_ms - round_ms / 2) + round_ms;
  const Uid uid = member_list_.self();
  const Ping previous = std::exchange(own_, {.lacks_journal = self.lacks_journal});
  follow_members();
  judge_peers();
  const Graph links = broken_links();
  broken_ = links.contains(uid) ? links.at(uid) : std::set<Uid>{};
  deferring_ = find_deferring(links);
  // A coordinator that is about to be replaced leaves the choice to its successor.
  if (self.coordinator == uid && !deferring_.contains(uid)) own_.sidelined = choose_sidelined(links);
  const Ping* verdict = ping_of(self.coordinator);
  is_sidelined_ = !broken_.empty() && (verdict == nullptr || lists(verdict->sidelined, uid));
  Send send{{}, own_};
  const bool has_news = own_ != Ping{} || previous != Ping{};
  std::uint32_t turn = ++round_;
  for (const auto& [member, peer] : peers_) {
    const bool is_turn = turn++ % (skipped_rounds_ + 1) == 0;
    if (is_turn || has_news || !peer.has_pinged || peer.last != Ping{}) send.to.push_back(member);
  }
  if (!send.to.empty()) outputs.sends.push_back(std::move(send));
}

// Only members that are up and reachable take part. Between two members, a broken link is a partition.
void LinkWatch::follow_members() {
  std::map<Uid, Peer> known = std::exchange(peers_, {});
  const std::vector<Uid>& active = member_list_.active();
  if (active.size() < 3 || !lists(active, member_list_.self())) return;
  for (const Uid member : active) {
    if (member != member_list_.self()) peers_[member] = std::move(known[member]);
  }
  const auto peer_count = static_cast<std::uint32_t>(peers_.size());
  skipped_rounds_ = (peer_count - 1) / quiet_pings_max;
}

void LinkWatch::judge_peers() {
  for (auto& [member, peer] : peers_)
    peer.silent_rounds = std::min(peer.silent_rounds + 1, silent_rounds_min + skipped_rounds_);
  const std::uint32_t evidence_needed = evidence_max + skipped_rounds_;
  for (auto& [member, peer] : peers_) {
    const bool is_silent = ping_of(member) == nullptr;
    const auto vouches = [this, subject = member](const auto& other) {
      const Ping* ping = ping_of(other.first);
      return ping != nullptr && !lists(ping->silent, subject);
    };
    if (is_silent && std::ranges::any_of(peers_, vouches)) {
      peer.evidence = std::min(peer.evidence + 1, evidence_needed);
    } else if (peer.evidence > 0) {
      --peer.evidence;
    }
    peer.is_broken = peer.evidence >= (peer.is_broken ? 1 : evidence_needed);
    if (is_silent) own_.silent.push_back(member);
    if (peer.is_broken) own_.broken.push_back(member);
  }
}

// Returns null if the member is silent.
const Ping* LinkWatch::ping_of(Uid member) const {
  if (member == member_list_.self()) return &own_;
  const auto found = peers_.find(member);
  if (found == peers_.end()) return nullptr;
  const Peer& peer = found->second;
  return peer.has_pinged && peer.silent_rounds < silent_rounds_min + skipped_rounds_ ? &peer.last : nullptr;
}

bool LinkWatch::has_role(Uid member) const {
  return config_.coordinator_role.empty() ||
         member_list_.find(member)->profile->has_role(config_.coordinator_role);
}

bool LinkWatch::lacks_journal(Uid member) const {
  const Ping* ping = ping_of(member);
  return !has_role(member) || (ping != nullptr && ping->lacks_journal);
}

LinkWatch::Graph LinkWatch::broken_links() const {
  Graph links;
  for (const Uid member : member_list_.active()) {
    const Ping* ping = ping_of(member);
    if (ping == nullptr) continue;
    for (const Uid other : ping->broken) {
      if (other == member || (other != member_list_.self() && !peers_.contains(other))) continue;
      links[member].insert(other);
      links[other].insert(member);
    }
  }
  return links;
}

// The coordinator should reach every member. If no member does, the younger end of each link defers, or else
// both ends would keep taking the coordinator's log from each other.
std::set<Uid> LinkWatch::find_deferring(const Graph& links) const {
  const bool has_connected = std::ranges::any_of(member_list_.active(), [&](Uid member) {
    return !links.contains(member) && ping_of(member) != nullptr && !lacks_journal(member);
  });
  std::set<Uid> found;
  std::set<Uid> older;
  for (const Uid member : member_list_.active()) {
    const auto ends = links.find(member);
    if (ends == links.end()) continue;
    const bool is_younger = std::ranges::any_of(ends->second, [&](Uid end) { return older.contains(end); });
    if (has_connected || (config_.has_journal && is_younger)) found.insert(member);
    if (!lacks_journal(member)) older.insert(member);
  }
  return found;
}

// Picks members until every link has an end among them. It prefers a member without a working journal, then
// the one with the most broken links, then the one with the fewest shards, and then the youngest. Counting
// shards keeps the choice stable, also for the next coordinator.
std::vector<Uid> LinkWatch::choose_sidelined(Graph links) const {
  if (links.empty()) return {};
  std::map<Uid, std::int64_t> shards;
  for (const auto& [number, type] : table_.types()) {
    for (const Home& home : type.homes) ++shards[home.owner.member];
  }
  const auto preference = [&](Uid member) {
    return std::tuple(lacks_journal(member), links[member].size(), -shards[member]);
  };
  for (std::vector<Uid> chosen;;) {
    Uid next;
    for (const Uid member : member_list_.active()) {
      if (member == member_list_.self() || links[member].empty()) continue;
      if (next == Uid{} || preference(member) >= preference(next)) next = member;
    }
    if (next == Uid{}) return chosen;
    for (const Uid end : std::exchange(links[next], {})) links[end].erase(next);
    chosen.push_back(next);
  }
}

}  // namespace shoal::sharding
