#pragma once
// These functions encode and decode the keys and values of the state store, as specified in ../FORMAT.md. The
// store holds entity states, rows, a format version, and for each shard a StoreMark, which says how much of
// the shard's log the store reflects.
//
// Each value begins with a CRC of its key and its remaining bytes, so a value under the wrong key is detected
// just like a flipped bit.

#include <cstdint>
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
// Returns nullopt if this is not a mark's key. The keys of all marks are contiguous.
std::optional<LogShard> shard_of_mark(std::string_view key);
// The common prefixes of the keys of the shard's states, and of its rows.
std::string states_begin(LogShard shard);
std::string rows_begin(LogShard shard);
// The first key after all keys with such a prefix.
std::string end_of(std::string prefix);
// The part of a row's key that the database's filters index by itself. Empty for any other key.
std::string_view row_prefix_of(std::string_view key);
// The common prefix of the keys of the shard's states with this tag.
std::string states_from(LogShard shard, std::uint32_t tag);
std::string state_key(LogShard shard, std::string_view entity);
// Requires: the key is a result of `state_key`.
std::string_view entity_of(std::string_view state_key);

std::string version_value();
std::string mark_value(LogShard shard, const StoreMark& mark);
std::string state_value(std::string_view key, const StoredState& state);
std::string row_value(std::string_view key, std::string_view bytes);

// Whether the value matches this format version.
bool is_version(std::string_view value);
// Returns nullopt if the value is damaged.
std::optional<StoreMark> mark_of(LogShard shard, std::string_view value);
// Likewise. The results point into the key and the value.
std::optional<StoredState> state_of(std::string_view key, std::string_view value);
std::optional<std::string_view> row_of(std::string_view key, std::string_view value);

}  // namespace shoal::journal
