#pragma once
// A topic that has grown may again have as many partitions as its type has shards. Only its oldest records
// then show that keys have moved, and the type's shards have to know that before they run the newer ones.

#include "host/sources/source.hpp"

namespace shoal::sources {

// Whether one of the first records in the source's partitions belongs to another shard. The result is false
// if that would not change their order. The function blocks, and skips partitions that do not respond.
// Requires: the source's type and partitions are set. [sources]
bool begins_with_misplaced(const Source& source);

}  // namespace shoal::sources
