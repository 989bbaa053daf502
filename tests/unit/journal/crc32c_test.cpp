// Goal: the checksum is CRC32C, in one piece or in several. Method: known sums; a bitwise reference for many
// lengths and alignments; and an input whose length does not fit into an int.
#include "journal/crc32c.hpp"

#include <gtest/gtest.h>
#include <sys/mman.h>

#include <string>

namespace shoal::journal {
namespace {

TEST(Crc32cTest, HasTheKnownSums) {
  EXPECT_EQ(crc32c("123456789"), 0xe3069283U);
  EXPECT_EQ(crc32c(std::string(32, '\0')), 0x8a9136aaU);
  EXPECT_EQ(crc32c(std::string(32, '\xff')), 0x62a8ab43U);
  EXPECT_EQ(crc32c(""), 0U);
}

std::uint32_t bitwise_crc32c(std::string_view bytes) {
  constexpr std::uint32_t reflected_polynomial = 0x82f63b78;
  std::uint32_t sum = ~0U;
  for (const char byte : bytes) {
    sum ^= static_cast<unsigned char>(byte);
    for (int bit = 0; bit < 8; ++bit) sum = (sum >> 1) ^ ((sum & 1U) != 0 ? reflected_polynomial : 0U);
  }
  return ~sum;
}

// The library has separate code for several ranges of lengths.
TEST(Crc32cTest, MatchesTheDefinitionWholeAndInPieces) {
  std::string bytes;
  for (int i = 0; i < 10'000; ++i) bytes += static_cast<char>(i * 37 + i / 256);
  const std::string_view all = bytes;
  for (std::size_t from = 0; from < 9; ++from) {
    for (std::size_t size = 0; from + size <= all.size(); size += 1 + size / 300 * 97) {
      const std::string_view piece = all.substr(from, size);
      const std::uint32_t sum = bitwise_crc32c(piece);
      ASSERT_EQ(crc32c(piece), sum) << from << " " << size;
      ASSERT_EQ(crc32c(piece.substr(size / 3), crc32c(piece.substr(0, size / 3))), sum);
    }
  }
}

// Pages that are only read take no memory.
TEST(Crc32cTest, CoversMoreThanTwoGibibytes) {
  constexpr std::size_t size = (std::size_t{1} << 31) + 5;
  void* const zeros = mmap(nullptr, size, PROT_READ, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  ASSERT_NE(zeros, MAP_FAILED);
  EXPECT_EQ(crc32c({static_cast<const char*>(zeros), size}), 0x572a7c8aU);
  munmap(zeros, size);
}

}  // namespace
}  // namespace shoal::journal
