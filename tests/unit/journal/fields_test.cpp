// Goal: a number is read as it was written, and in one way only. Method: numbers of all lengths, at the end
// of the bytes and with more behind them.
#include "journal/fields.hpp"

#include <gtest/gtest.h>

#include <string>

namespace shoal::journal {
namespace {

std::string written(std::uint64_t number) {
  FieldSize size;
  size.put(number);
  std::string bytes(size.bytes(), '\0');
  FieldWriter(bytes.data()).put(number);
  return bytes;
}

TEST(FieldsTest, NumbersOfAllLengthsComeBack) {
  for (int bits = 0; bits <= 64; ++bits) {
    const std::uint64_t highest = bits == 0 ? 0 : ~std::uint64_t{0} >> (64 - bits);
    for (const std::uint64_t number : {highest, highest ^ highest >> 1, highest & 0x5a5a5a5a5a5a5a5a}) {
      for (const char* behind : {"", "\x7f", "\xff\xff\xff\xff\xff\xff\xff\xff\xff"}) {
        const std::string bytes = written(number) + behind;
        FieldReader reader(bytes);
        ASSERT_EQ(reader.number(), number);
        ASSERT_TRUE(reader.ok());
        ASSERT_EQ(reader.rest(), behind);
      }
    }
  }
}

TEST(FieldsTest, ANumberThatCouldBeShorterOrIsTooLongIsNone) {
  for (std::size_t size = 2; size <= 11; ++size) {
    for (const char* behind : {"", "12345678"}) {
      const std::string longer = std::string(size - 1, '\x81') + '\0' + behind;
      FieldReader reader(longer);
      EXPECT_EQ(reader.number(), 0U);
      EXPECT_FALSE(reader.ok()) << size;
    }
  }
  const std::string bits_65 = std::string(9, '\x80') + '\x02';
  FieldReader reader(bits_65);
  reader.number();
  EXPECT_FALSE(reader.ok());
}

TEST(FieldsTest, ANumberThatIsCutOffIsNone) {
  for (const std::uint64_t number : {std::uint64_t{300}, ~std::uint64_t{0}}) {
    const std::string bytes = written(number);
    for (std::size_t size = 0; size < bytes.size(); ++size) {
      FieldReader reader(std::string_view(bytes).substr(0, size));
      reader.number();
      EXPECT_FALSE(reader.ok()) << size;
    }
  }
}

}  // namespace
}  // namespace shoal::journal
