#include "journal/record_sums.hpp"

#include <algorithm>

#include "journal/crc32c.hpp"
#include "journal/fields.hpp"
#include "journal/record_header.hpp"

namespace shoal::journal {

namespace {

constexpr std::size_t summed_from = record_sum_at + sizeof(std::uint32_t);
constexpr std::size_t cache_line_bytes = 64;
// The prefetch distance. It is large enough for data written by another core to arrive in time.
constexpr std::size_t lookahead_bytes = 1536;

// Returns the checksum of the first record, which has `length` bytes, and prefetches as many bytes.
std::uint32_t sum_of_first(std::string_view records, std::size_t length, std::uint32_t seed) {
  const std::string_view soon = records.substr(std::min(records.size(), lookahead_bytes), length);
  for (std::size_t line = 0; line < soon.size(); line += cache_line_bytes)
    __builtin_prefetch(soon.data() + line);
  const std::string_view record = records.substr(0, length);
  return crc32c(record.substr(summed_from), crc32c(record.substr(0, record_sum_at), seed));
}

}  // namespace

std::size_t sum_up(std::span<char> records, std::size_t bytes_max, std::uint32_t seed) {
  std::size_t done = 0;
  while (done < records.size()) {
    const std::string_view rest(records.data() + done, records.size() - done);
    const std::size_t length = length_at(rest);
    if (done > 0 && done + length > bytes_max) break;
    store(&records[done + record_sum_at], sum_of_first(rest, length, seed));
    done += length;
  }
  return done;
}

bool are_whole(std::string_view records, std::size_t count, std::uint32_t seed) {
  for (; count > 0; --count) {
    const std::size_t length = length_at(records);
    if (length == 0 || length > records.size()) return false;
    if (load<std::uint32_t>(records.data() + record_sum_at) != sum_of_first(records, length, seed))
      return false;
    records.remove_prefix(length);
  }
  return records.empty();
}

}  // namespace shoal::journal
