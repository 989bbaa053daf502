// Goal: keys go where Java's producer, librdkafka's and Sarama's put them. Method: hash values of Kafka's
// own UtilsTest and of the definitions of CRC-32 and FNV-1a, as numbers.

#include "host/kafka/partitioner.hpp"

#include <gtest/gtest.h>

#include <cstdlib>
#include <string>
#include <string_view>
#include <utility>

#include "shoal/base/bytes.hpp"
#include "shoal/detail/partitioners.hpp"

namespace shoal::kafka {
namespace {

struct Vector {
  std::string_view key;
  std::int32_t murmur2;
};

constexpr Vector vectors[] = {
    {"21", -973932308},
    {"foobar", -790332482},
    {"a-little-bit-long-string", -985981536},
    {"a-little-bit-longer-string", -1486304829},
    {"lkjh234lh9fiuh90y23oiuhsafujhadof229phr9h19h89h8", -58897971},
    {"abc", 479470107},
};

TEST(Partitioner, AgreesWithTheSdk) {
  std::string key;
  for (int length = 0; length < 300; ++length, key += static_cast<char>(length * 37)) {
    for (const Partitioner& one : partitioners) {
      for (const std::uint32_t count : {1u, 7u, 64u, 1000u}) {
        EXPECT_EQ(shoal::detail::shard_of(key, count, one.name), one.partition_of(to_bytes(key), count))
            << one.name << " " << length;
      }
    }
  }
}

TEST(Partitioner, AgreesWithJavaForEveryPartitionCount) {
  for (const Vector& vector : vectors) {
    const std::uint32_t positive = static_cast<std::uint32_t>(vector.murmur2) & 0x7fffffffu;
    for (const std::uint32_t partition_count : {1u, 2u, 3u, 8u, 12u, 100u, 1000u}) {
      EXPECT_EQ(partition_of(to_bytes(vector.key), partition_count), positive % partition_count)
          << vector.key << " of " << partition_count;
    }
  }
}

TEST(Partitioner, HashesAnEmptyKey) {
  constexpr std::uint32_t hash_of_nothing = 275646681;  // Utils.murmur2(new byte[0])
  EXPECT_EQ(partition_of(to_bytes(""), 1000), hash_of_nothing % 1000);
}

TEST(Partitioner, AgreesWithTheDefaultOfLibrdkafka) {
  EXPECT_EQ(crc32_partition_of(to_bytes("123456789"), 1000), 0xcbf43926U % 1000);
}

// It takes the remainder of the signed hash, and its absolute value.
TEST(Partitioner, AgreesWithSarama) {
  for (const auto& [key, hash] : {std::pair{"a", 0xe40c292cU}, std::pair{"foobar", 0xbf9cf968U}}) {
    EXPECT_EQ(fnv1a_partition_of(to_bytes(std::string_view(key)), 1000),
              std::abs(static_cast<std::int32_t>(hash) % 1000));
  }
}

TEST(Partitioner, IsNamedByWhereAKeyIs) {
  const auto home = crc32_partition_of(to_bytes("key"), 1'000'000);
  EXPECT_EQ(partitioners_with(to_bytes("key"), home, 1'000'000), "crc32");
  EXPECT_EQ(partitioners_with(to_bytes("key"), home + 1, 1'000'000), "");
  EXPECT_EQ(partitioners_with(to_bytes("key"), 0, 1), "murmur2 or crc32 or fnv1a");
}

TEST(PartitionerDeathTest, RefusesANullKey) { EXPECT_DEATH(partition_of(null_bytes, 8), "assertion failed"); }

}  // namespace
}  // namespace shoal::kafka
