#include "host/sources/source_outline.hpp"

#include <memory>
#include <utility>
#include <vector>

#include "host/config/source_keys.hpp"
#include "host/engine/lane.hpp"

namespace shoal::sources {

void publish_outline(Source& source) {
  const config::Config& config = *source.snapshot;
  // The records of a former partition count outlast the next growth.
  source.expects_misplaced |=
      !why_scattered(config, *source.config, source.counts, source.type->shard_count).empty();
  auto partitions = source.outline.partitions;
  if (partitions->size() != source.partitions.size())
    partitions = std::make_shared<const std::vector<engine::PartitionPlan>>(source.partitions);
  engine::SourceOutline outline{.source = source.index,
                                .type = source.type->number,
                                .name = source.config->name,
                                .definition = source.definition(),
                                .partition_counts = source.counts,
                                .offsets_name = source.config->offsets_name,
                                .is_partial = !source.config->partitions.empty(),
                                .starts_at_end = source.config->start == config::Start::latest,
                                .partitions = std::move(partitions),
                                .is_starting = !source.awaited_type.empty(),
                                .expects_misplaced = source.expects_misplaced && source.forwards(),
                                .scatters_keys = !why_keys_scatter(config, *source.config).empty(),
                                .watches_order = source.type_settings().source_order == "timestamp" &&
                                                 !source.config->has_id_in_message(),
                                .misplaced = source.misplaced_records(),
                                .time = source.config->time};
  if (outline.time.is_on() && !outline.is_partial) outline.counted_ns = source.counted_ns;
  if (std::exchange(source.outline, outline) == outline) return;
  for (std::uint32_t index = 0; index < source.ctx.lanes->count(); ++index)
    source.ctx.lanes->lane(LaneIndex{index}).put([outline](engine::Lane& lane) {
      lane.outline_source(outline);
    });
}

}  // namespace shoal::sources
