#include "host/features/diagnostics/overview/timeline.hpp"

#include <algorithm>
#include <iterator>
#include <string_view>
#include <tuple>
#include <utility>

#include "host/api/json_codec.hpp"
#include "host/api/percent.hpp"

namespace shoal::management {
namespace {

using EventKind = TimelineEvent::Kind;

constexpr std::int64_t dead_letter_grouping_ms = 60'000;

template <class Item>
void push_bounded(std::deque<Item>& items, Item item) {
  items.push_back(std::move(item));
  if (items.size() > timeline_events_max) items.pop_front();
}

TimelineEvent move_event(const ShardMove& move, std::size_t count) {
  const std::string about = count == 1 ? fmt::format("{}/{}", move.type, move.shard) : move.type;
  const std::string subject = count == 1 ? "shard " + about : fmt::format("{} shards of {}", count, about);
  const std::string action = move.to.empty()     ? "left " + move.from + " without a new home"
                             : move.from.empty() ? "went to " + move.to
                                                 : "moved from " + move.from + " to " + move.to;
  return {move.time_ms, EventKind::move, about, subject + " " + action, "cause: " + move.cause};
}

std::string deployment_message(const DeploymentStatus& deployment) {
  if (deployment.version.empty()) return fmt::format("module {} is not loaded", deployment.module);
  if (deployment.next_version.empty())
    return fmt::format("module {} runs version {}", deployment.module, deployment.version);
  return fmt::format("module {} is switching {} % of its entities from {} to {}", deployment.module,
                     deployment.share, deployment.version, deployment.next_version);
}

}  // namespace

void ChangeLog::add(const ShardMove& move) {
  const auto group = std::ranges::find_if(moves_, [&move](const Moves& moves) {
    const ShardMove& last = moves.last;
    return move.time_ms - last.time_ms <= grouping_ms &&
           std::tie(last.type, last.from, last.to, last.cause) ==
               std::tie(move.type, move.from, move.to, move.cause);
  });
  if (group == moves_.end()) return push_bounded(moves_, {move});
  *group = {move, group->count + 1};
}

void ChangeLog::follow(const std::vector<DeploymentStatus>& deployments, std::int64_t now_ms) {
  for (const DeploymentStatus& deployment : deployments) {
    if (deployment.version.empty() && !last_message_.contains(deployment.module)) continue;
    const std::string message = deployment_message(deployment);
    const std::string state = message + deployment.note;
    if (std::exchange(last_message_[deployment.module], state) != state)
      push_bounded(deployments_, {now_ms, EventKind::deployment, "", message, deployment.note});
  }
}

std::vector<TimelineEvent> ChangeLog::events() const {
  std::vector<TimelineEvent> events(deployments_.begin(), deployments_.end());
  for (const Moves& moves : moves_) events.push_back(move_event(moves.last, moves.count));
  return events;
}

std::vector<TimelineEvent> member_events(const std::vector<ClusterEvent>& events) {
  static const std::map<std::string_view, std::string_view> phrases{
      {"MemberJoined", "is joining"},
      {"MemberUp", "is up"},
      {"MemberLeft", "is leaving"},
      {"MemberDowned", "was downed"},
      {"MemberRemoved", "was removed"},
      {"UnreachableMember", "is unreachable"},
      {"ReachableMember", "is reachable again"}};
  std::vector<TimelineEvent> shown;
  for (const ClusterEvent& event : events) {
    const auto phrase = phrases.find(event.type);
    if (!event.member || phrase == phrases.end()) continue;
    const ClusterMember& member = *event.member;
    const std::string& name = member.name.empty() ? member.address : member.name;
    shown.push_back(
        {event.time_ms, EventKind::member, name, fmt::format("{} {}", name, phrase->second), member.address});
  }
  return shown;
}

std::vector<TimelineEvent> dead_letter_events(const std::vector<DeadLetter>& letters,
                                              const std::string& host) {
  std::map<std::tuple<std::int64_t, std::string, std::string>, std::pair<const DeadLetter*, std::size_t>>
      groups;
  for (const DeadLetter& letter : letters) {
    auto& [last, count] = groups[{letter.time_ms / dead_letter_grouping_ms, letter.type, letter.reason}];
    last = &letter;
    ++count;
  }
  std::vector<TimelineEvent> events;
  for (const auto& [key, group] : groups) {
    const auto& [last, count] = group;
    const std::string about =
        last->id.empty() || count > 1 ? last->type : last->type + " " + percent_encode(last->id);
    const std::string subject = count == 1 ? "a dead letter" : fmt::format("{} dead letters", count);
    events.push_back({last->time_ms, EventKind::dead_letter, about,
                      fmt::format("{}{}{} on {}", subject, about.empty() ? "" : " for ", about, host),
                      last->reason + (last->detail.empty() ? "" : ": ") + last->detail});
  }
  return events;
}

Timeline merge_timeline(std::vector<TimelineEvent> own, const MemberReplies& replies) {
  Timeline timeline;
  const auto decode = [](std::string_view json) { return read_reply<Timeline>(json); };
  for (auto& [member, part] : decode_replies<Timeline>(replies, decode, timeline.unanswered))
    std::ranges::move(part.events, std::back_inserter(own));
  // Events of the same millisecond are in the order in which they happened.
  std::ranges::stable_sort(own, {}, &TimelineEvent::time_ms);
  std::map<EventKind, std::size_t> counts;
  for (auto event = own.rbegin(); event != own.rend(); ++event) {
    if (++counts[event->kind] <= timeline_events_max) timeline.events.push_back(std::move(*event));
  }
  return timeline;
}

}  // namespace shoal::management
