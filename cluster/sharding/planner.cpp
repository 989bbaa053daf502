#include "cluster/sharding/planner.hpp"

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

namespace shoal::sharding {

namespace {

std::string text_of(Cause cause, const std::string& former) {
  switch (cause) {
    case Cause::balance:
      return former + " had more shards a lane";
    case Cause::leaving:
      return former + " leaves";
    case Cause::unreachable:
      return former + " is unreachable";
    case Cause::gone:
      return former + " has ended";
    case Cause::ineligible:
      return former + " may no longer run it";
    case Cause::claim_refused:
      return "another process had claimed its log";
    default:
      return "";
  }
}

}  // namespace

void Planner::begin(Decision base, Decision version, Now now) {
  now_ = now;
  update_ = {};
  update_.base = base;
  update_.version = version;
  update_bytes_ = 0;
  wakeup_ms_ = never_ms;
}

Update Planner::review(const HomeTable& table, Decision version, Now now) {
  begin(table.version(), version, now);
  const auto ready = std::ranges::count_if(roster_.active(), [&](Uid uid) { return reports_.contains(uid); });
  has_placed_ = has_placed_ || !table.types().empty() || ready >= config_.members_min;
  if (!has_placed_) return std::move(update_);
  admit_types(table);
  free_moves_ = free_moves(table);
  counts_.clear();
  for (const auto& [number, type] : table.types()) {
    for (const Home& home : type.homes) ++counts_[home.owner.member];
  }
  for (const auto& [number, type] : table.types()) {
    if (is_abandoned(number, type)) {
      update_.types.push_back({number, {}});
    } else {
      review_type(number, type);
    }
  }
  return std::move(update_);
}

Update Planner::rebuild(const HomeTable& last, Decision version, Now now) {
  begin({}, version, now);
  has_placed_ = !last.types().empty();
  const auto has_shards = [](const auto& each) { return !each.second.shards.empty(); };
  if (std::ranges::none_of(reports_, has_shards)) return std::move(update_);
  for (const auto& [number, type] : last.types()) update_.types.push_back({number, type.shape});
  admit_types(last);
  std::map<ShardKey, Owner> owners;
  for (const auto& [uid, report] : reports_) {
    for (const LocalShard& shard : report.shards) {
      if (shard.phase != Phase::opening && shard.phase != Phase::open) continue;
      Owner& owner = owners[shard.key];
      if (!owner.exists() || shard.decision > owner.decision) owner = {uid, shard.decision};
    }
  }
  for (const auto& [key, owner] : owners) {
    const auto type = std::ranges::find(update_.types, key.type, &TypeRecord::number);
    if (type == update_.types.end() || key.shard.value >= type->shape.shards) continue;
    const Home* known = last.find(key);
    Home home;
    if (known != nullptr && known->owner == owner) {
      home = *known;
    } else {
      decide(home, owner.member, Cause::reported);
    }
    home.former = {};
    wait_for_other_holder(key, home);
    update_.homes.push_back({key, std::move(home)});
  }
  return std::move(update_);
}

// Of two shapes of a new type, that of the older member holds.
void Planner::admit_types(const HomeTable& table) {
  std::set<TypeNumber> known;
  for (const auto& [number, type] : table.types()) known.insert(number);
  std::size_t shards = table.shard_count();
  for (const Uid member : roster_.active()) {
    const auto report = reports_.find(member);
    if (report == reports_.end()) continue;
    for (const Offer& offer : report->second.offers) {
      if (known.size() >= types_max || shards + offer.shape.shards > shards_max) continue;
      if (!known.insert(offer.number).second) continue;
      shards += offer.shape.shards;
      update_.types.push_back({offer.number, offer.shape});
    }
  }
}

// A type that nobody runs or offers in this shape leaves the table. It may then come back in another. A
// durable type leaves only for another shape, since nothing else keeps the partitioner of its logs.
bool Planner::is_abandoned(TypeNumber number, const HomeTable::Type& type) const {
  const auto is_used = [](const Home& home) { return home.owner.exists() || home.former.exists(); };
  if (std::ranges::any_of(type.homes, is_used)) return false;
  bool is_kept = type.shape.has_log() && std::ranges::count(config_.durable_types, type.shape.name) > 0;
  for (const Uid member : roster_.active()) {
    const auto report = reports_.find(member);
    if (report == reports_.end()) return false;
    const Offer* offer = report->second.find(number);
    if (offer == nullptr) continue;
    if (offer->shape == type.shape) return false;
    is_kept = false;
  }
  return !is_kept;
}

// A move for balance is under way until its new home has opened the shard.
std::uint32_t Planner::free_moves(const HomeTable& table) {
  if (now_.ms < quiet_at_ms_) {
    wakeup_ms_ = quiet_at_ms_;
    return 0;
  }
  for (const auto& [uid, entry] : roster_.entries()) {
    if (entry.presence == Presence::unreachable && roster_.is_living(uid)) return 0;
  }
  std::uint32_t free = config_.moves_max;
  for (const auto& [number, type] : table.types()) {
    for (std::uint32_t shard = 0; shard < type.homes.size() && free > 0; ++shard) {
      const Home& home = type.homes[shard];
      if (home.cause == Cause::balance && !is_open({number, ShardId{shard}}, home)) --free;
    }
  }
  return free;
}

void Planner::review_type(TypeNumber number, const HomeTable::Type& type) {
  const Candidates candidates(number, type.shape, roster_, reports_);
  std::vector<std::optional<Cause>> causes;
  std::vector<Candidates::Shard> shards;
  for (std::uint32_t shard = 0; shard < type.homes.size(); ++shard) {
    const ShardKey key{number, ShardId{shard}};
    const Home& home = type.homes[shard];
    const auto cause = causes.emplace_back(cause_to_leave(key, home, type.shape, candidates));
    const bool stays = !cause || cause == Cause::claim_refused;
    shards.push_back({stays ? home.owner.member : Uid{}, !is_open(key, home), state_version_of(key, home)});
    --counts_[home.owner.member];
    if (home.former.exists()) {
      overdue_at_ms_.try_emplace(key, now_.ms + config_.handover_timeout_ms);
    } else {
      overdue_at_ms_.erase(key);
    }
  }
  const std::vector<Uid> goal = candidates.place(shards, counts_);
  const bool is_heir_near = awaits_heir();
  for (std::uint32_t shard = 0; shard < type.homes.size(); ++shard) {
    const ShardKey key{number, ShardId{shard}};
    const Home& before = type.homes[shard];
    const std::optional<Cause> cause = causes[shard];
    Home home = before;
    home.state_version = shards[shard].state_version;
    if (goal[shard] == Uid{}) {
      // An unreachable owner may come back, and one that leaves may yet hand over. Both are better than none.
      const bool keeps = cause == Cause::unreachable || (cause == Cause::leaving && is_heir_near);
      if (before.owner.exists() && !keeps) decide(home, Uid{}, *cause);
      if (!home.owner.exists() && !home.is_overdue) home.text = candidates.why_nobody(home.state_version);
    } else if (cause) {
      decide(home, goal[shard], *cause);
    } else if (goal[shard] != before.owner.member && free_moves_ > 0) {
      decide(home, goal[shard], Cause::balance);
      --free_moves_;
    }
    follow_former(key, home, type.shape);
    if (type.shape.has_log()) name_broken_journal(before, home);
    ++counts_[home.owner.member];
    if (home == before || update_bytes_ >= update_bytes) continue;
    if (!type.shape.has_log()) wait_for_other_holder(key, home);
    update_.homes.push_back({key, std::move(home)});
    update_bytes_ += update_.homes.back().bytes();
  }
}

// Why the shard needs a new decision now. Empty where it may stay.
std::optional<Cause> Planner::cause_to_leave(ShardKey key, const Home& home, const TypeShape& shape,
                                             const Candidates& candidates) const {
  const Uid member = home.owner.member;
  if (!home.owner.exists()) return Cause::first;
  const Presence presence = roster_.presence(member);
  if (presence == Presence::gone) return Cause::gone;
  if (presence == Presence::unreachable) {
    // Nothing but a log can stop an owner that may have opened the shard.
    return shape.has_log() || home.former.exists() ? std::optional(Cause::unreachable) : std::nullopt;
  }
  if (roster_.is_leaving(member)) return Cause::leaving;
  // This host may not have heard yet that the member is up.
  if (!reports_.contains(member) || roster_.find(member)->state != cluster::MemberState::up)
    return std::nullopt;
  if (!candidates.may_have(member, state_version_of(key, home))) return Cause::ineligible;
  const LocalShard* there = reported(member, key);
  if (there != nullptr && there->phase == Phase::refused && there->decision == home.owner.decision) {
    return Cause::claim_refused;
  }
  return std::nullopt;
}

// A member still joins, or has not said yet what it can run.
bool Planner::awaits_heir() const {
  return std::ranges::any_of(roster_.heirs(), [this](Uid member) {
    return roster_.find(member)->state != cluster::MemberState::up || !reports_.contains(member);
  });
}

// An owner that still waited for a former one has opened nothing, so one member is waited for. A second one,
// as after a rebuild, is found by `wait_for_other_holder`.
void Planner::decide(Home& home, Uid member, Cause cause) const {
  if (!home.is_overdue) home.text = text_of(cause, roster_.name_of(home.owner.member));
  if (!home.former.exists() && home.owner.exists()) home.former = home.owner;
  home.owner = {member, update_.version};
  home.cause = cause;
  home.decided_at_ms = now_.wall_ms;
  // The handover still holds if the former owner turns out not to have opened the shard.
  if (!home.owner.exists() || !home.former.exists()) home.handover.clear();
}

// Lets the owner open the shard once the former one has closed it, or can do no harm. A member that gets a
// shard without a log back is waited for like any other, since only its report has the handover.
void Planner::follow_former(ShardKey key, Home& home, const TypeShape& shape) {
  const Uid member = home.former.member;
  const LocalShard* there = reported(member, key);
  const bool has_stayed =
      there != nullptr && there->phase <= Phase::open && there->decision == home.owner.decision;
  if (member == home.owner.member && (shape.has_log() || has_stayed)) {
    home.handover.clear();
  } else if (home.former.exists()) {
    const Presence presence = roster_.presence(member);
    const auto report = reports_.find(member);
    const bool has_closed = report != reports_.end() && report->second.version >= home.owner.decision &&
                            (there == nullptr || there->phase == Phase::closed);
    const auto limit = overdue_at_ms_.find(key);
    const std::int64_t overdue_at_ms = limit == overdue_at_ms_.end() ? never_ms : limit->second;
    const bool is_overdue = now_.ms >= overdue_at_ms;
    if (has_closed) {
      const bool has_opened = there != nullptr && there->decision >= home.former.decision;
      if (has_opened && home.owner.exists()) home.handover = there->handover;
    } else if (presence == Presence::reachable && shape.has_log() && is_overdue) {
      home.text = roster_.name_of(member) + " did not close it in time, so it was taken by force";
    } else if (presence == Presence::reachable || (presence == Presence::unreachable && !shape.has_log())) {
      if (!is_overdue) wakeup_ms_ = std::min(wakeup_ms_, overdue_at_ms);
      if (!is_overdue) return;
      home.is_overdue = true;
      home.text = roster_.name_of(member) + " does not close it: look at that host's log, or stop that host";
      return;
    }
    if (!has_closed) home.handover.clear();
  }
  if (home.is_overdue) home.text = "its former home was late in closing it";
  home.former = {};
  home.is_overdue = false;
}

// Says why a shard has left such a member, or does not run there.
void Planner::name_broken_journal(const Home& before, Home& home) const {
  const auto is_broken = [this](Uid member) {
    const auto report = reports_.find(member);
    return report != reports_.end() && report->second.has_broken_journal;
  };
  if (is_broken(home.owner.member)) {
    home.text =
        roster_.name_of(home.owner.member) +
        " cannot write its journal, and no other member can take over: see to its disk, and restart it";
  } else if (home.owner.exists() && is_broken(before.owner.member)) {
    home.text = roster_.name_of(before.owner.member) + " cannot write its journal";
  }
}

// A coordinator without a log knows only from the reports who else has a shard.
void Planner::wait_for_other_holder(ShardKey key, Home& home) const {
  if (!home.owner.exists() || home.former.exists()) return;
  for (const auto& [uid, report] : reports_) {
    const LocalShard* there = report.find(key);
    if (uid == home.owner.member || there == nullptr || there->phase == Phase::closed) continue;
    home.former = {uid, there->decision};
    home.handover.clear();
    return;
  }
}

const LocalShard* Planner::reported(Uid member, ShardKey key) const {
  const auto report = reports_.find(member);
  return report == reports_.end() ? nullptr : report->second.find(key);
}

bool Planner::is_open(ShardKey key, const Home& home) const {
  const LocalShard* there = reported(home.owner.member, key);
  return !home.former.exists() && there != nullptr && there->phase == Phase::open &&
         there->decision == home.owner.decision;
}

std::uint32_t Planner::state_version_of(ShardKey key, const Home& home) const {
  const LocalShard* there = reported(home.former.exists() ? home.former.member : home.owner.member, key);
  return std::max(home.state_version, there == nullptr ? 0 : there->state_version);
}

}  // namespace shoal::sharding
