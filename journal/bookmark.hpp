#pragma once
// These functions encode and decode the fields of a bookmark (read_from.hpp), as specified in FORMAT.md.

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "journal/ids.hpp"

namespace shoal::journal {

// These values are stored in state stores, so they must never be reused. New fields need a new value.
enum class BookmarkFormat : std::uint8_t { file = 1, kafka = 2 };

std::string encode_bookmark(BookmarkFormat format, const JournalId& journal, LogShard shard,
                            std::span<const std::uint64_t> fields);

// Fills `fields`. Returns false if the bookmark is malformed, or has another format, journal or shard.
bool decode_bookmark(std::string_view bookmark, BookmarkFormat format, const JournalId& journal,
                     LogShard shard, std::span<std::uint64_t> fields);

}  // namespace shoal::journal
