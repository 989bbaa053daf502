#include "journal/bookmark.hpp"

#include "journal/crc32c.hpp"
#include "journal/fields.hpp"

namespace shoal::journal {
namespace {

constexpr std::size_t bookmark_fields_at = 1 + sizeof(JournalId) + 2 * sizeof(std::uint32_t);

}  // namespace

std::string encode_bookmark(BookmarkFormat format, const JournalId& journal, LogShard shard,
                            std::span<const std::uint64_t> fields) {
  std::string bytes(1, static_cast<char>(format));
  bytes.append(journal.begin(), journal.end());
  const auto append = [&bytes](auto number) {
    bytes.resize(bytes.size() + sizeof number);
    store(&bytes[bytes.size() - sizeof number], number);
  };
  append(shard.type.value);
  append(shard.shard.value);
  for (const std::uint64_t field : fields) append(field);
  append(crc32c(bytes));
  return bytes;
}

bool decode_bookmark(std::string_view bookmark, BookmarkFormat format, const JournalId& journal,
                     LogShard shard, std::span<std::uint64_t> fields) {
  if (bookmark.size() < bookmark_fields_at + fields.size_bytes()) return false;
  for (std::size_t i = 0; i < fields.size(); ++i)
    fields[i] = load<std::uint64_t>(&bookmark[bookmark_fields_at + i * sizeof(std::uint64_t)]);
  return bookmark == encode_bookmark(format, journal, shard, fields);
}

}  // namespace shoal::journal
