#include "tests/sim/sharding/sharding_bugs.hpp"

#include <array>
#include <cstddef>

namespace shoal::sim::shards {

const char* name_of(ShardingBug bug) {
  constexpr std::array<const char*, static_cast<std::size_t>(ShardingBug::count)> names = {
      "none",
      "told_before_it_counts",
      "log_does_not_fence",
      "older_table_believed",
      "minority_takes_over",
      "former_owner_ignored",
      "open_before_it_is_read",
      "closed_before_it_has",
      "leaves_with_its_shards",
      "former_incarnation_waited_for",
      "margin_left_out",
      "never_by_force",
      "refusal_not_reported",
      "gap_not_mended",
      "reports_not_repeated",
      "reports_without_shards",
      "state_version_overstated",
      "first_handover_kept"};
  return names[static_cast<std::size_t>(bug)];
}

sharding::Config Spoiler::spoil(sharding::Config config) const {
  if (bug_ == ShardingBug::never_by_force) config.handover_timeout_ms = 24 * 3'600'000LL;
  return config;
}

sharding::MembersView Spoiler::view_of(const cluster::Membership& membership,
                                       std::span<const cluster::MemberEvent> events) {
  const bool is_deaf = bug_ == ShardingBug::former_incarnation_waited_for;
  if (is_deaf) {
    for (const cluster::Member& member : membership.table().members()) {
      if (member.state != cluster::MemberState::down) undying_.merge({member, 0}, 0);
    }
  }
  return {is_deaf ? undying_ : membership.table(),
          events,
          membership.agreement().is_acknowledged(),
          bug_ == ShardingBug::minority_takes_over || membership.would_go_on(),
          membership.stable_after_ms(),
          bug_ == ShardingBug::margin_left_out ? 0 : membership.removal_margin_ms()};
}

bool Spoiler::spoil_sent(sharding::Message& message) {
  if (auto* report = std::get_if<sharding::Report>(&message)) {
    last_report_ = report->sequence;
    if (bug_ == ShardingBug::reports_without_shards) report->shards.clear();
    if (bug_ == ShardingBug::state_version_overstated) {
      for (sharding::Offer& offer : report->offers) offer.state_version = 100;
    }
  }
  return bug_ != ShardingBug::gap_not_mended || !std::holds_alternative<sharding::TableWanted>(message);
}

void Spoiler::spoil_heard(sharding::Message& message, const sharding::HomeTable& table) {
  auto* heartbeat = std::get_if<sharding::Heartbeat>(&message);
  if (heartbeat != nullptr && bug_ == ShardingBug::reports_not_repeated) {
    heartbeat->report_sequence = last_report_;
  }
  auto* update = std::get_if<sharding::Update>(&message);
  if (update == nullptr) return;
  if (bug_ == ShardingBug::former_owner_ignored) {
    for (sharding::HomeRecord& record : update->homes) record.home.former = {};
  }
  if (bug_ != ShardingBug::older_table_believed) return;
  if (update->version < table.version()) {
    late_homes_ = update->homes;
  } else if (update->base == table.version()) {
    update->homes.insert(update->homes.begin(), late_homes_.begin(), late_homes_.end());
    late_homes_.clear();
  }
}

}  // namespace shoal::sim::shards
