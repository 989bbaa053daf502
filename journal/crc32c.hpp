#pragma once
// crc32c computes CRC32C (Castagnoli, as in iSCSI and Kafka) with ISA-L, which selects the fastest
// instructions that the CPU has. [any-thread]

#include <cstdint>
#include <string_view>

namespace shoal::journal {

// Extends the checksum `before` with `bytes`; start with 0. crc32c("123456789") is 0xe3069283.
std::uint32_t crc32c(std::string_view bytes, std::uint32_t before = 0);

}  // namespace shoal::journal
