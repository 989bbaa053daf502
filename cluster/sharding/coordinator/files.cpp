#include "cluster/sharding/coordinator/files.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

namespace shoal::sharding {

std::optional<PolicyRecord> Files::review(Now now) {
  if (!std::exchange(is_due_, false)) return std::nullopt;
  refusals_.clear();
  const auto is_removed = [this](const auto& each) { return known_.table.find(each.first) == nullptr; };
  std::erase_if(trials_, is_removed);
  std::erase_if(agreed_among_, is_removed);
  if (known_.living().size() < known_.config.members_min || !are_all_known()) return std::nullopt;
  for (const auto& [number, type] : known_.table.types()) {
    Policy policy = policy_of(number, now);
    if (policy == known_.table.policy(number)) continue;
    is_due_ = true;
    return PolicyRecord{number, std::move(policy)};
  }
  return std::nullopt;
}

bool Files::are_all_known() const {
  return std::ranges::all_of(known_.living(), [this](Uid member) { return known_.reports.contains(member); });
}

// A disagreement between configuration files does not end just because the member with the different file has
// gone. Members that join meanwhile are not counted, because a rolling update may start each new host before
// it stops an old one.
Policy Files::policy_of(TypeNumber type, Now now) {
  Policy policy = known_.table.policy(type);
  const std::vector<Strategies::Files> files = of(type);
  std::uint32_t members = 0;
  for (const Strategies::Files& each : files) members += static_cast<std::uint32_t>(each.hosts.size());
  if (files.size() > 1) {
    const std::uint32_t before =
        policy.files_differ_among > 0 ? policy.files_differ_among : agreed_among_[type];
    policy.files_differ_among = before == 0 ? members : std::clamp(before, 2U, members);
  }
  if (files.size() != 1) return policy;
  const Choice& choice = files.front().choice;
  if (members < policy.files_differ_among) {
    if (choice == policy.files) return policy;
    refusals_[type] = fmt::format(
        "the configuration files differed among {} members, and only {} are present: start the others with "
        "the same configuration, or run shoal strategy use",
        policy.files_differ_among, members);
    return policy;
  }
  policy.files_differ_among = 0;
  agreed_among_[type] = members;
  if (choice == policy.files || !accepts(type, choice, now)) return policy;
  policy.choice = policy.files = choice;
  policy.set_by = Setter::files;
  policy.set_at_ms = now.wall_ms;
  return policy;
}

// A module's strategy must first validate its settings, unless the type is still waiting for its shards to be
// assigned.
bool Files::accepts(TypeNumber type, const Choice& choice, Now now) {
  if (const Result<void> usable = known_.check(type, choice); !usable) {
    refusals_[type] = usable.error().message;
    return false;
  }
  const StrategyOffer* offer = known_.strategy_of(known_.member_list.self(), choice.strategy);
  const TypeSnapshot snapshot(known_, type, now);
  const auto is_new = [](const Home& home) { return home.owner.decision == Decision{}; };
  if (offer == nullptr || snapshot.candidates().members().empty() ||
      std::ranges::all_of(snapshot.type().homes, is_new))
    return true;
  Trial& trial = trials_[type];
  if (trial.choice == choice && trial.version == offer->version) {
    if (trial.refusal && !trial.refusal->empty()) refusals_[type] = *trial.refusal;
    return trial.refusal && trial.refusal->empty();
  }
  if (!asks_.is_free(choice)) return false;
  trial = {choice, offer->version, std::nullopt};
  asks_.ask(choice, targets_.view(snapshot), now,
            [this, type, choice](const AllocationView&, const AllocationAnswer& answer, Now) {
              if (trials_[type].choice != choice) return;
              trials_[type].refusal =
                  answer.fault == AllocationFault::settings
                      ? fmt::format("strategy {} rejects its settings: {}", choice.strategy, answer.failure)
                      : "";
            });
  return false;
}

std::vector<Strategies::Files> Files::of(TypeNumber type) const {
  std::vector<Strategies::Files> files;
  for (const auto& [member, report] : known_.reports) {
    const auto named = std::ranges::find(report.files, type, &FileChoice::type);
    if (!known_.member_list.is_living(member) ||
        (named == report.files.end() && report.find(type) == nullptr))
      continue;
    const Choice choice = named == report.files.end() ? Choice{} : named->choice;
    auto same = std::ranges::find(files, choice, &Strategies::Files::choice);
    if (same == files.end()) same = files.insert(same, {choice, {}});
    same->hosts.push_back(known_.member_list.name_of(member));
  }
  return files;
}

std::string Files::refusal(TypeNumber type) const {
  const auto found = refusals_.find(type);
  return found == refusals_.end() ? "" : found->second;
}

}  // namespace shoal::sharding
