#include "journal/record_sums.hpp"

#include <algorithm>
#include <array>

#include "journal/crc32c.hpp"
#include "journal/fields.hpp"
#include "journal/record_header.hpp"

namespace shoal::journal {

namespace {

constexpr std::size_t summed_from = record_sum_at + sizeof(std::uint32_t);
constexpr std::size_t cache_line_bytes = 64;
// The prefetch distance. It is large enough for data written by another core to arrive in time.
constexpr std::size_t lookahead_bytes = 1536;

// The checksums of consecutive records, as many as crc32c computes in parallel.
struct RecordSums {
  // Removes records from the front of `records` up to a total of `bytes_max` bytes, but at least one. It
  // stops at an invalid length.
  RecordSums(std::string_view& records, std::size_t bytes_max, std::uint32_t seed) {
    Crc32cPieces lengths;
    Crc32cPieces tails;
    const char* const begin = records.data();
    for (; count < crc32c_lanes && !records.empty(); ++count) {
      const std::size_t length = length_at(records);
      if (length == 0 || length > records.size()) break;
      if (count > 0 && static_cast<std::size_t>(records.data() - begin) + length > bytes_max) break;
      at[count] = records.data();
      lengths[count] = records.substr(0, record_sum_at);
      tails[count] = records.substr(summed_from, length - summed_from);
      records.remove_prefix(length);
    }
    const auto taken = static_cast<std::size_t>(records.data() - begin);
    const std::string_view soon = records.substr(std::min(records.size(), lookahead_bytes)).substr(0, taken);
    for (std::size_t line = 0; line < soon.size(); line += cache_line_bytes)
      __builtin_prefetch(soon.data() + line);
    sums = crc32c(tails, crc32c(lengths, {seed, seed, seed}));
  }

  std::size_t count = 0;
  std::array<const char*, crc32c_lanes> at;
  Crc32cSums sums;
};

}  // namespace

std::size_t sum_up(std::span<char> records, std::size_t bytes_max, std::uint32_t seed) {
  std::string_view rest(records.data(), records.size());
  for (;;) {
    const std::size_t done = records.size() - rest.size();
    if (rest.empty() || (done > 0 && done + length_at(rest) > bytes_max)) return done;
    const RecordSums found(rest, bytes_max - std::min(bytes_max, done), seed);
    for (std::size_t i = 0; i < found.count; ++i)
      store(&records[static_cast<std::size_t>(found.at[i] - records.data())] + record_sum_at, found.sums[i]);
  }
}

bool are_whole(std::string_view records, std::size_t count, std::uint32_t seed) {
  while (!records.empty()) {
    const RecordSums found(records, records.size(), seed);
    if (found.count == 0 || found.count > count) return false;
    count -= found.count;
    for (std::size_t i = 0; i < found.count; ++i) {
      if (load<std::uint32_t>(found.at[i] + record_sum_at) != found.sums[i]) return false;
    }
  }
  return count == 0;
}

}  // namespace shoal::journal
