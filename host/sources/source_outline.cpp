#include "host/sources/source_outline.hpp"

#include <utility>

#include "host/engine/lane.hpp"
#include "host/engine/partitions/pending_forwards.hpp"
#include "host/sources/partition_name.hpp"

namespace shoal::sources {

namespace {

// A shard that is not open knows neither its position nor its unacknowledged records. [lane]
void report_input_times(lanes::SourceReader& reader, InputTimes& times) {
  for (const auto& partition : reader.partitions()) {
    if (!partition->shard().is_open()) continue;
    times.set_own(name_of(partition->plan().topic, partition->plan().partition),
                  lanes::delivered_until_ms(reader, *partition));
  }
}

// The lanes' answers count from the next call on.
std::int64_t forwarded_until_ms(const Source& source) {
  for (const lanes::PartitionPlan& plan : source.partitions)
    source.input_times->track(name_of(plan.topic, plan.partition), plan.is_read_here());
  const auto report = [number = source.index, times = source.input_times](lanes::Lane& lane) {
    lane.with_source(number, [&times](lanes::SourceReader& reader) { report_input_times(reader, *times); });
  };
  for (std::uint32_t index = 0; index < source.ctx.lanes->count(); ++index)
    source.ctx.lanes->lane(LaneIndex{index}).put(report);
  return source.input_times->earliest_ms();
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
                               .misplaced = source.misplaced_records(),
                               .time = source.config->time};
  if (outline.time.is_on() && !outline.is_partial) outline.counted_ns = source.counted_ns;
  if (source.delays_expiry()) outline.forwarded_until_ms = forwarded_until_ms(source);
  if (std::exchange(source.outline, outline) == outline) return;
  for (std::uint32_t index = 0; index < source.ctx.lanes->count(); ++index)
    source.ctx.lanes->lane(LaneIndex{index}).put([outline](lanes::Lane& lane) {
      lane.outline_source(outline);
    });
}

}  // namespace shoal::sources
