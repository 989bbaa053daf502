#pragma once
// These functions find, inspect and skip what blocks a shard's traffic with Kafka: rejected emits and dead
// letters, and misplaced records (see ../skipping.md). [lane]

#include <vector>

#include "host/features/repair/lane/skip_scope.hpp"

namespace shoal::engine {

// For the emits and dead letters in the shard's log.
void find_logged_emits(const SkipScope& scope, std::vector<Blockage>& found);
SkipProgress inspect_logged_emits(const SkipScope& scope, const BlockageName& name);
void skip_logged_emits(SkipScope& scope, const BlockageName& name);

// For the blockages whose subject is a partition. They are found for all of the type's shards at once.
void find_in_partitions(const LaneContext& ctx, const OutputSender& outputs, const LaneSources& sources,
                        TypeNumber type, std::vector<Blockage>& found);
SkipProgress inspect_in_partition(const SkipScope& scope, const BlockageName& name);
void skip_in_partition(SkipScope& scope, const BlockageName& name);

}  // namespace shoal::engine
