#include "host/sources/source_outline.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "host/lanes/lane.hpp"

namespace shoal::sources {

namespace {

// The progress of other hosts is known only from their offset commits.
std::int64_t forwarded_until_ms(Source& source) {
  std::vector<kafka::GroupOffset> committed(source.partitions.size());
  if (source.ctx.is_in_cluster() && source.config->offsets == config::OffsetStorage::group) {
    std::vector<kafka::TopicPartition> all;
    all.reserve(source.partitions.size());
    for (const lanes::PartitionPlan& plan : source.partitions) all.push_back({plan.topic, plan.partition});
    auto found = source.ctx.topics->committed(source.config->group, all, request_timeout);
    if (!found) return 0;
    committed = std::move(found).value();
  }
  source.input_times.resize(source.partitions.size());
  std::int64_t until_ms = INT64_MAX;
  for (std::size_t i = 0; i < source.partitions.size(); ++i) {
    const lanes::PartitionCounters& counters = *source.partitions[i].counters;
    const Offset end{counters.probed_end};
    if (end >= Offset{0} && end != Offset{lanes::unanswered_offset})
      source.input_times[i].probed({counters.probed_ms, end});
    const Offset next = counters.reading == lanes::Reading::elsewhere
                            ? committed[i].next.value_or(end)
                            : Offset{counters.before_forwards(counters.next_commit)};
    until_ms = std::min(until_ms, source.input_times[i].advance_ms(next));
  }
  return until_ms;
}

}  // namespace

void publish_outline(Source& source) {
  lanes::SourceOutline outline{.source = source.index,
                               .type = source.type->number,
                               .name = source.config->name,
                               .definition = source.definition(),
                               .partition_counts = source.counts,
                               .offsets_name = source.config->offsets_name,
                               .is_partial = !source.config->partitions.empty(),
                               .starts_at_end = source.config->start == config::Start::latest,
                               .misplaced = source.misplaced_records()};
  if (source.type_settings().erase_after != "never" && !source.why_forwarding().empty())
    outline.forwarded_until_ms = forwarded_until_ms(source);
  if (std::exchange(source.outline, outline) == outline) return;
  for (std::uint32_t index = 0; index < source.ctx.lanes->count(); ++index)
    source.ctx.lanes->lane(LaneIndex{index}).put([outline](lanes::Lane& lane) {
      lane.outline_source(outline);
    });
}

}  // namespace shoal::sources
