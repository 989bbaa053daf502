#pragma once
// A shard may get a source's records without reading any of its partitions, because other shards forward
// them. Each lane therefore has an outline of the whole source.

#include "host/sources/source.hpp"

namespace shoal::sources {

// Sends the source's outline to all lanes, if it has changed. Requires: the source is open. [sources]
void publish_outline(Source& source);

}  // namespace shoal::sources
