#include "host/sources/source_outline.hpp"

#include <utility>

#include "host/engine/lane.hpp"

namespace shoal::sources {

void publish_outline(Source& source) {
  engine::SourceOutline outline{.source = source.index,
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
  if (std::exchange(source.outline, outline) == outline) return;
  for (std::uint32_t index = 0; index < source.ctx.lanes->count(); ++index)
    source.ctx.lanes->lane(LaneIndex{index}).put([outline](engine::Lane& lane) {
      lane.outline_source(outline);
    });
}

}  // namespace shoal::sources
