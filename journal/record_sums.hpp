#pragma once
// Computes and verifies the checksums of consecutive records (FORMAT.md), several at a time. Pure.

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>

namespace shoal::journal {

// Fills in the checksums of the leading records, up to `bytes_max` but at least one, and returns their size.
// `seed` depends on where they are stored, so they fail verification elsewhere. Requires: the records'
// lengths add up to the size of `records`.
std::size_t sum_up(std::span<char> records, std::size_t bytes_max, std::uint32_t seed);

// Whether the bytes are exactly `count` records with valid checksums.
bool are_whole(std::string_view records, std::size_t count, std::uint32_t seed);

}  // namespace shoal::journal
