#include "cluster/sharding/coordinator/type_admission.hpp"

#include <algorithm>
#include <set>

namespace shoal::sharding {

void TypeAdmission::begin(std::int64_t now_ms) {
  now_ms_ = now_ms;
  wakeup_ms_ = never_ms;
  std::erase_if(since_ms_, [this](const auto& each) { return known_.table.find(each.first) == nullptr; });
}

// Each member resolves shard counts itself, so the specs of a new type may differ. The oldest member's wins.
void TypeAdmission::admit(const HomeTable& table, std::vector<TypeRecord>& records) const {
  std::set<TypeNumber> known;
  for (const auto& [number, type] : table.types()) known.insert(number);
  std::size_t shards = table.shard_count();
  for (const Uid member : known_.member_list.active()) {
    const Report* report = known_.report_of(member);
    if (report == nullptr) continue;
    for (const Offer& offer : report->offers) {
      if (known.size() >= types_max || shards + offer.spec.shards > shards_max) continue;
      if (!known.insert(offer.number).second) continue;
      shards += offer.spec.shards;
      records.push_back({offer.number, offer.spec});
    }
  }
}

// A type that no member runs or offers with this spec is removed from the table, and may then return with
// another spec. A durable type is removed only in favour of another spec, because nothing else records the
// partitioner of its logs.
bool TypeAdmission::is_abandoned(TypeNumber number) const {
  const HomeTable::Type& type = *known_.table.find(number);
  const auto is_used = [](const Home& home) { return home.owner.exists() || home.former.exists(); };
  if (std::ranges::any_of(type.homes, is_used) || !known_.is_up_to_date(known_.member_list.self()))
    return false;
  bool is_retained =
      type.spec.has_log() && std::ranges::count(known_.config.durable_types, type.spec.name) > 0;
  for (const Uid member : known_.member_list.active()) {
    if (!known_.is_up_to_date(member)) return false;
    const Offer* offer = known_.report_of(member)->find(number);
    if (offer == nullptr) continue;
    if (offer->spec == type.spec) return false;
    is_retained = false;
  }
  return !is_retained;
}

// A member that has settled a revision may not offer its types yet, because it learns of the module's
// deployment separately. It may also lack the module for good, so it gets only the short timeout.
std::int64_t TypeAdmission::timeout_ms(const TypeSnapshot& snapshot) const {
  const Candidates& candidates = snapshot.candidates();
  const auto is_new = [](const Home& home) { return home.owner.decision == Decision{}; };
  const bool is_short = candidates.members().size() < known_.config.members_min &&
                        std::ranges::all_of(snapshot.type().homes, is_new);
  const std::string& role = known_.report_of(candidates.members().front().uid)->find(snapshot.number())->role;
  std::int64_t timeout = 0;
  for (const Uid member : known_.member_list.heirs()) {
    const bool is_late = known_.reports.contains(member) && !known_.is_up_to_date(member);
    if (is_late) timeout = first_placement_timeout_ms;
    if (!is_short || candidates.index_of(member) != no_member ||
        (!role.empty() && !known_.member_list.find(member)->profile->has_role(role)))
      continue;
    if (!known_.is_up_to_date(member)) return members_min_timeout_ms;
    const Offer* offer = known_.report_of(member)->find(snapshot.number());
    if (offer != nullptr && offer->is_preparing) return members_min_timeout_ms;
    timeout = first_placement_timeout_ms;
  }
  return timeout;
}

// After a restart of all hosts, the table names only members that are gone.
bool TypeAdmission::awaits_members(const TypeSnapshot& snapshot) {
  const MemberList& member_list = known_.member_list;
  const auto may_run = [&](const Owner& owner) {
    return owner.exists() && member_list.presence(owner.member) != Presence::gone;
  };
  const auto is_used = [&](const Home& home) { return may_run(home.owner) || may_run(home.former); };
  if (snapshot.candidates().members().empty() || std::ranges::any_of(snapshot.type().homes, is_used)) {
    since_ms_.erase(snapshot.number());
    return false;
  }
  const std::int64_t due_ms =
      since_ms_.try_emplace(snapshot.number(), now_ms_).first->second + timeout_ms(snapshot);
  if (now_ms_ >= due_ms) return false;
  wakeup_ms_ = std::min(wakeup_ms_, due_ms);
  return true;
}

}  // namespace shoal::sharding
