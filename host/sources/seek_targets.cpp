#include "host/sources/seek_targets.hpp"

#include <algorithm>
#include <cstdint>

#include "host/sources/partition_name.hpp"

namespace shoal::sources {

namespace {

Result<SeekTargets> offsets_at(const kafka::StartQuestion& question, const FindOffsets& find) {
  SHOAL_TRY(found, find(question));
  SeekTargets targets;
  for (std::size_t i = 0; i < found.size(); ++i)
    targets[{question.partitions[i].topic, question.partitions[i].partition}] = found[i].start;
  return targets;
}

Result<SeekTargets> named_offsets(const std::vector<management::SeekOffset>& offsets,
                                  const std::vector<kafka::TopicPartition>& all, const FindOffsets& find) {
  const std::string& first = all.front().topic;
  const bool has_one_topic =
      std::ranges::all_of(all, [&first](const auto& one) { return one.topic == first; });
  SHOAL_TRY(earliest, offsets_at({std::nullopt, all, config::Start::earliest}, find));
  SHOAL_TRY(latest, offsets_at({std::nullopt, all, config::Start::latest}, find));
  SeekTargets targets;
  for (const management::SeekOffset& named : offsets) {
    if (named.topic.empty() && !has_one_topic)
      return error(ErrorCode::invalid_argument,
                   "the source has several topics: write TOPIC/PARTITION=OFFSET");
    const std::pair key(named.topic.empty() ? first : named.topic,
                        Partition{static_cast<std::int32_t>(named.partition)});
    const std::string name = name_of(key.first, key.second);
    const Offset offset{static_cast<std::int64_t>(named.offset)};
    if (!earliest.contains(key))
      return error(ErrorCode::invalid_argument, "the source does not read {}: see 'shoal status'", name);
    if (offset < earliest[key] || offset > latest[key]) {
      return error(ErrorCode::invalid_argument, "{} has no offset {}: choose one from {} to {}", name,
                   offset.value, earliest[key].value, latest[key].value);
    }
    if (!targets.emplace(key, offset).second)
      return error(ErrorCode::invalid_argument, "{} is named twice: give it one offset", name);
  }
  return targets;
}

}  // namespace

Result<SeekTargets> seek_targets(const management::Seek& seek, const std::vector<kafka::TopicPartition>& all,
                                 const FindOffsets& find) {
  using To = management::Seek::To;
  if (seek.to == To::offsets) return named_offsets(seek.offsets, all, find);
  const config::Start start = seek.to == To::earliest ? config::Start::earliest
                              : seek.to == To::latest ? config::Start::latest
                                                      : config::Start::time;
  return offsets_at({std::nullopt, all, start, static_cast<std::int64_t>(seek.time_ms.value_or(0))}, find);
}

}  // namespace shoal::sources
