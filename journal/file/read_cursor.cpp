#include "journal/file/read_cursor.hpp"

#include <array>

#include "journal/bookmark.hpp"

namespace shoal::journal {

bool ReadCursor::is_in(std::span<const Link> chain) const {
  return std::ranges::any_of(
      chain, [this](const Link& link) { return link.claim.epoch == epoch && link.claim.volume == volume; });
}

std::string encode_cursor(const JournalId& journal, LogShard shard, const ReadCursor& cursor) {
  const std::array fields{cursor.epoch.value, cursor.volume.value, cursor.position.value, cursor.next.value};
  return encode_bookmark(BookmarkFormat::file, journal, shard, fields);
}

std::optional<ReadCursor> decode_cursor(const JournalId& journal, LogShard shard, std::string_view bookmark) {
  std::array<std::uint64_t, 4> fields;
  if (!decode_bookmark(bookmark, BookmarkFormat::file, journal, shard, fields)) return std::nullopt;
  return ReadCursor{Epoch(fields[0]), Volume(fields[1]), Position(fields[2]), Sequence(fields[3])};
}

}  // namespace shoal::journal
