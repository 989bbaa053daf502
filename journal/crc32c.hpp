#pragma once
// These functions compute CRC32C (Castagnoli, as in iSCSI and Kafka), with hardware acceleration where
// possible.

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace shoal::journal {

// Extends the checksum `before` with `bytes`; start with 0. crc32c("123456789") is 0xe3069283.
std::uint32_t crc32c(std::string_view bytes, std::uint32_t before = 0);

// The overload below computes several independent checksums at once. Each step of a checksum depends on the
// previous step, so a CPU can interleave three checksums in the time of one.
inline constexpr std::size_t crc32c_lanes = 3;
using Crc32cPieces = std::array<std::string_view, crc32c_lanes>;
using Crc32cSums = std::array<std::uint32_t, crc32c_lanes>;
Crc32cSums crc32c(const Crc32cPieces& pieces, const Crc32cSums& before);

// The table-driven fallback for CPUs without a CRC32C instruction. Tests also use it as the reference.
std::uint32_t crc32c_by_table(std::string_view bytes, std::uint32_t before = 0);

}  // namespace shoal::journal
