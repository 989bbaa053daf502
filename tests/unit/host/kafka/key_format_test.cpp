// Goal: keys and ids convert as Kafka's Java serializers define, and an id has the shard of its key.
// Method: known bytes; the partitioners of the host and of the SDK are compared with the hash of the key.
#include "host/kafka/key_format.hpp"

#include <gtest/gtest.h>

#include <string>

#include "host/kafka/partitioner.hpp"
#include "shoal/base/bytes.hpp"
#include "shoal/detail/partitioners.hpp"

namespace shoal::kafka {
namespace {

TEST(KeyFormat, IntegersAreBigEndianAndSigned) {
  KeyBuffer buffer{};
  EXPECT_EQ(decode_key(KeyFormat::int32, {"\0\0\1\2", 4}, buffer), "258");
  EXPECT_EQ(decode_key(KeyFormat::int32, "\xff\xff\xff\xfd", buffer), "-3");
  EXPECT_EQ(decode_key(KeyFormat::int64, {"\x80\0\0\0\0\0\0\0", 8}, buffer), "-9223372036854775808");
  EXPECT_EQ(encode_key(KeyFormat::int32, "-3", buffer), "\xff\xff\xff\xfd");
  EXPECT_EQ(encode_key(KeyFormat::int64, "0", buffer), std::string(8, '\0'));
  EXPECT_FALSE(decode_key(KeyFormat::int64, "1234", buffer));
  for (const char* id : {"", "-", "-0", "007", "+7", "7 ", "2147483648"})
    EXPECT_FALSE(encode_key(KeyFormat::int32, id, buffer)) << id;
}

TEST(KeyFormat, AllFormsOfAUuidHaveOneId) {
  KeyBuffer buffer{};
  const std::string_view id = "61626364-6566-6768-696a-6b6c6d6e6fff";
  EXPECT_EQ(decode_key(KeyFormat::uuid, "61626364-6566-6768-696A-6B6C6D6E6FFF", buffer), id);
  EXPECT_EQ(decode_key(KeyFormat::uuid, "abcdefghijklmno\xff", buffer), id);
  EXPECT_EQ(encode_key(KeyFormat::uuid, id, buffer), id);
  EXPECT_FALSE(decode_key(KeyFormat::uuid, std::string(36, 'a'), buffer));
  EXPECT_FALSE(encode_key(KeyFormat::uuid, "abcdefghijklmnop", buffer));
}

TEST(KeyFormat, AnIdHasTheShardOfItsKey) {
  constexpr std::uint32_t count = 9'973;
  KeyBuffer buffer{};
  for (const Partitioner& producer : partitioners) {
    for (const char* format : {"int", "long"}) {
      const std::string name = std::string(producer.name) + "-" + format;
      for (const std::string_view id : {"0", "17", "-3", "5000000000", "017", "text"}) {
        const auto key = encode_key(built_in_key_format(format).value(), id, buffer).value_or(id);
        const std::uint32_t partition = producer.partition_of(to_bytes(key), count);
        EXPECT_EQ(partitioner_of(name).partition_of(to_bytes(id), count), partition) << name << id;
        EXPECT_EQ(detail::shard_of(id, count, name), partition) << name << id;
      }
    }
  }
}

}  // namespace
}  // namespace shoal::kafka
