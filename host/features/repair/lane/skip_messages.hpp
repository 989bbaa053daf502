#pragma once
// These functions find, inspect and skip the messages that a shard keeps sending in vain: retrying asks, and
// reliable tells that have no receiver (see ../skipping.md). [lane]

#include <vector>

#include "host/features/repair/lane/skip_scope.hpp"

namespace shoal::engine {

void find_asks(const SkipScope& scope, BlockageSearch search, std::vector<Blockage>& found);
SkipProgress inspect_asks(const SkipScope& scope, const BlockageName& name);
void skip_asks(SkipScope& scope, const BlockageName& name);

void find_tells(const SkipScope& scope, BlockageSearch search, std::vector<Blockage>& found);
SkipProgress inspect_tells(const SkipScope& scope, const BlockageName& name);
void skip_tells(SkipScope& scope, const BlockageName& name);

}  // namespace shoal::engine
