#include "host/sources/shared_group.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <vector>

#include "host/config/topic_pattern.hpp"
#include "host/sources/commit_note.hpp"

namespace shoal::sources {

namespace {

constexpr std::chrono::seconds shared_group_timeout{2};

std::vector<kafka::TopicPartition> newly_read_partitions(kafka::TopicClient& client,
                                                         const config::Source& source,
                                                         std::span<const config::Source> running) {
  std::vector<kafka::TopicPartition> partitions;
  const auto topics = client.topics(shared_group_timeout);
  if (!topics) return partitions;
  for (const auto& topic : topics.value()) {
    const auto selects = [&](const config::Source& one) {
      return one.group == source.group && config::selects_topic(one.topics, topic.first);
    };
    if (!selects(source) || std::ranges::any_of(running, selects)) continue;
    for (std::uint32_t number = 0; number < topic.second; ++number) {
      if (source.partitions.empty() || std::ranges::count(source.partitions, number) > 0)
        partitions.push_back({topic.first, Partition{static_cast<std::int32_t>(number)}});
    }
  }
  return partitions;
}

}  // namespace

std::optional<std::string> shared_group_warning(kafka::TopicClient& client, const config::Source& source,
                                                std::span<const config::Source> running, FedType type) {
  if (source.offsets != config::OffsetStorage::group) return std::nullopt;
  const std::vector<kafka::TopicPartition> partitions = newly_read_partitions(client, source, running);
  if (partitions.empty()) return std::nullopt;
  const auto offsets = client.committed(source.group, partitions, shared_group_timeout);
  if (!offsets) return std::nullopt;
  const bool may_hold = type.lacks_log && source.lost_journal == "hold" &&
                        (source.start != config::Start::earliest || source.joins_group());
  for (std::size_t index = 0; index < partitions.size(); ++index) {
    const std::optional<CommitNote> note = read_commit_note(offsets.value()[index].note);
    if (!note || (note->has_ended && !may_hold)) continue;
    return fmt::format(
        "consumer group {} {} another cluster, whose host {} (process {} on {}) has committed offsets of {}, "
        "so {}: give source {} a group of its own, unless it replaces that reader",
        source.group, note->has_ended ? "was probably used by" : "appears to be in use by", note->node,
        note->process, note->machine, partitions[index].topic,
        may_hold ? "the source may wait for a journal that this cluster lacks"
                 : "the two would overwrite each other's offsets",
        source.name);
  }
  return std::nullopt;
}

}  // namespace shoal::sources
