#include "host/sources/group_memberships.hpp"

#include <fmt/core.h>
#include <spdlog/spdlog.h>

#include <algorithm>

#include "host/sources/partition_name.hpp"

namespace shoal::sources {
namespace {

// Returns a topic of the source whose partition with this number belongs to another member, if there is one.
std::optional<std::string> topic_assigned_elsewhere(const Source& source, Partition partition) {
  const auto assigned = source.assignment->assigned();
  for (const std::string& topic : source.topics) {
    const auto count = source.counts.find(topic);
    if (count != source.counts.end() && std::cmp_less(partition.value, count->second) &&
        !std::ranges::binary_search(assigned, kafka::GroupAssignment::Key{topic, partition}))
      return topic;
  }
  return std::nullopt;
}

}  // namespace

bool GroupMemberships::can_read(const Source& source) const {
  if (source.state != Source::State::running || !source.awaited_type.empty() ||
      ctx_.lanes->is_withdrawn(*source.type))
    return false;
  if (!ctx_.is_in_cluster()) return true;
  const auto view = ctx_.sharding();
  const auto* self = view->find(view->self);
  const auto config = ctx_.current->get();
  return self != nullptr && self->is_up_or_leaving() &&
         may_be_home(*config, settings_of(*config, source.config->type));
}

void GroupMemberships::follow(Source& source) {
  if (!source.assignment) return;
  std::string reason = update(source, memberships_[source.index]);
  const std::lock_guard lock(source.mutex);
  if (!reason.empty() && reason != source.group_reason)
    spdlog::warn("source {}: {}", source.config->name, reason);
  source.group_reason = std::move(reason);
}

std::string GroupMemberships::update(const Source& source, Membership& membership) const {
  const config::HostConfig& config = *ctx_.config;
  const auto since = std::exchange(membership.unsettled_since, std::nullopt);
  if (!can_read(source)) {
    if (membership.member) membership.member->subscribe({});
    return "";
  }
  if (!membership.member) {
    auto created = kafka::GroupMember::create(
        config.kafka, {*source.config, source.assignment, "shoal-" + config.node.name, commit_note_,
                       std::chrono::milliseconds(config.sharding.handover_timeout_ms),
                       [this, has_listener = !source.config->notified_module().empty()] {
                         return !has_listener || listeners_.is_idle();
                       }});
    if (!created) return created.error().message;
    membership.member = std::move(created).value();
  }
  membership.member->subscribe(source.topics);
  const auto unassigned = membership.member->why_unassigned();
  if (unassigned && !unassigned->empty()) return *unassigned;
  const auto unclaimed = source.assignment->unclaimed();
  if (!unassigned && unclaimed.empty()) return "";
  membership.unsettled_since = since.value_or(Clock::now());
  if (Clock::now() - *membership.unsettled_since < std::chrono::milliseconds(config.node.progress_warning_ms))
    return "";
  if (unassigned) {
    return fmt::format(
        "the rebalance of group {} does not end: check its members with kafka-consumer-groups.sh, and that "
        "its coordinator is running",
        source.config->group);
  }
  for (const auto& [topic, partition] : unclaimed) {
    const auto other = topic_assigned_elsewhere(source, partition);
    if (!other) continue;
    return fmt::format(
        "group {0} has assigned {1} to this host and {2} to another member, but one shard reads both, so {1} "
        "is not read: set group.remote.assignor=range on the members with group.protocol=consumer, and give "
        "all members the same topics",
        source.config->group, name_of(topic, partition), name_of(*other, partition));
  }
  const auto& [topic, partition] = unclaimed.front();
  return fmt::format(
      "group {} has assigned {} to this host, but its shard is not open here: see `shoal shard explain {} "
      "{}`",
      source.config->group, name_of(topic, partition), source.config->type, partition.value);
}

bool GroupMemberships::leave(const Source& source) {
  const auto found = memberships_.find(source.index);
  if (found == memberships_.end()) return true;
  if (const auto& member = found->second.member) {
    member->begin_leave();
    if (!member->has_left()) return false;
  }
  memberships_.erase(found);
  return true;
}

void GroupMemberships::begin_leave() {
  for (const auto& [index, membership] : memberships_) {
    if (membership.member) membership.member->begin_leave();
  }
}

bool GroupMemberships::have_left() const {
  return std::ranges::all_of(
      memberships_, [](const auto& each) { return !each.second.member || each.second.member->has_left(); });
}

}  // namespace shoal::sources
