#pragma once
// Encodes the state store's keys and values, as specified in ../FORMAT.md. Pure.
//
// Each value begins with a CRC of its key and its remaining bytes, so a value under the wrong key is detected
// like a flipped bit.

#include <optional>
#include <string>
#include <string_view>

#include "journal/ids.hpp"
#include "journal/record.hpp"
#include "journal/store_mark.hpp"

namespace shoal::journal {

// The key of the format version.
std::string version_key();
std::string mark_key(LogShard shard);
// Returns nothing if this is not a mark's key. The keys of all marks are contiguous.
std::optional<LogShard> shard_of_mark(std::string_view key);
// The half-open key range of the shard's states. `states_begin` is also their common prefix.
std::string states_begin(LogShard shard);
std::string states_end(LogShard shard);
std::string state_key(LogShard shard, std::string_view entity);
// Requires: the key begins with states_begin.
std::string_view entity_of(std::string_view state_key);

std::string version_value();
std::string mark_value(LogShard shard, const StoreMark& mark);
std::string state_value(std::string_view key, const StoredState& state);

// Whether the value matches this format version.
bool is_version(std::string_view value);
// Returns nothing if the value is damaged.
std::optional<StoreMark> mark_of(LogShard shard, std::string_view value);
// The state's texts are views into the key and the value.
std::optional<StoredState> state_of(std::string_view key, std::string_view value);

}  // namespace shoal::journal
