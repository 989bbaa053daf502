#pragma once
// These functions compute and verify the checksums of consecutive log records (see FORMAT.md).

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>

namespace shoal::journal {

// Fills in the checksums of the leading records, and returns the size of those records. It covers at least
// one record, and otherwise up to `bytes_max`. `seed` depends on where the records are stored, so that they
// fail verification anywhere else. Requires: the records' lengths add up to the size of `records`.
std::size_t sum_up(std::span<char> records, std::size_t bytes_max, std::uint32_t seed);

// Whether the bytes are exactly `count` records with valid checksums.
bool are_whole(std::string_view records, std::size_t count, std::uint32_t seed);

}  // namespace shoal::journal
