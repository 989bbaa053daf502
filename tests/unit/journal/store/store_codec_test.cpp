// Goal: values of the state store are what was put in, or damaged; keys have the order of what they name.
// Method: every byte of small values flipped, every length cut; keys compared.
#include "journal/store/store_codec.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <vector>

namespace shoal::journal {
namespace {

constexpr LogShard coded_shard{TypeNumber(0x80000001), ShardId(0x01ff)};

// Every value that differs in one bit, and each that is cut.
void expect_damaged(const std::string& value, const std::function<bool(std::string_view)>& is_read) {
  EXPECT_TRUE(is_read(value));
  for (std::size_t at = 0; at < value.size(); ++at) {
    EXPECT_FALSE(is_read(std::string_view(value).substr(0, at)));
    for (int bit = 0; bit < 8; ++bit) {
      std::string flipped = value;
      flipped[at] = static_cast<char>(flipped[at] ^ 1 << bit);
      EXPECT_FALSE(is_read(flipped)) << "byte " << at << " bit " << bit;
    }
  }
  EXPECT_FALSE(is_read(value + '\0'));
}

TEST(StoreCodecTest, AStateIsReadAsItWasWritten) {
  const std::string entity("a\0b\xff", 4);
  const std::string key = state_key(coded_shard, entity);
  EXPECT_EQ(entity_of(key), entity);
  const StoredState state{entity, UINT64_MAX, UINT32_MAX, std::string_view("\0state", 6), Sequence(300)};
  const std::string value = state_value(key, state);
  EXPECT_EQ(state_of(key, value), state);
  expect_damaged(value, [&](std::string_view bytes) { return state_of(key, bytes).has_value(); });
}

TEST(StoreCodecTest, ARowIsReadAsItWasWritten) {
  const std::string value = row_value("key", "value");
  EXPECT_EQ(row_of("key", value), "value");
  EXPECT_FALSE(row_of("other", value));
  expect_damaged(value, [](std::string_view bytes) { return row_of("key", bytes).has_value(); });
}

TEST(StoreCodecTest, AValueUnderAnotherKeyIsDamaged) {
  const std::string key = state_key(coded_shard, "a");
  const std::string value = state_value(key, {"a", 1, 1, "state"});
  EXPECT_FALSE(state_of(state_key(coded_shard, "b"), value));
  const LogShard other{coded_shard.type, ShardId(0)};
  EXPECT_FALSE(mark_of(other, mark_value(coded_shard, {Epoch(1), OwnerId(2), Sequence(3), {}, {}})));
}

TEST(StoreCodecTest, AMarkIsReadAsItWasWritten) {
  const StoreMark mark{Epoch(3),
                       OwnerId(UINT64_MAX),
                       Sequence(1'000'000),
                       Sequence(5),
                       Sequence(9),
                       {Sequence(7), 3, "bookmark", {11, 12, 13, 14, 15, 16, true}},
                       17,
                       {{'r', std::nullopt, 18}, {'r', "", 19}, {'m', "name", 20}}};
  const std::string value = mark_value(coded_shard, mark);
  EXPECT_EQ(mark_of(coded_shard, value), mark);
  expect_damaged(value, [](std::string_view bytes) { return mark_of(coded_shard, bytes).has_value(); });
}

TEST(StoreCodecTest, AMarksIndexNeedsADefinition) {
  const std::string key = mark_key(coded_shard);
  const std::string value = mark_value(coded_shard, {Epoch(1), OwnerId(2), Sequence(3), {}, {}});
  const std::string fields(row_of(key, value).value());
  EXPECT_EQ(mark_of(coded_shard, row_value(key, fields + "\1\2")).value().index, (IndexMark{1, Sequence(2)}));
  EXPECT_FALSE(mark_of(coded_shard, row_value(key, fields + std::string("\0\2", 2))));
}

TEST(StoreCodecTest, AVersionIsReadAsItWasWritten) {
  const std::string value = version_value();
  EXPECT_TRUE(is_version(value));
  expect_damaged(value, [](std::string_view bytes) { return is_version(bytes); });
}

TEST(StoreCodecTest, KeysHaveTheOrderOfTypeShardAndTag) {
  const auto numbered = [](std::uint32_t type, std::uint32_t number) {
    return LogShard{TypeNumber(type), ShardId(number)};
  };
  const std::string last(1024, '\xff');
  std::vector<std::string> keys = {version_key(), mark_key(numbered(0, 0)),
                                   mark_key(numbered(UINT32_MAX, UINT32_MAX))};
  for (const LogShard each : {numbered(1, 0), numbered(1, 255), numbered(1, 256), numbered(1, UINT32_MAX),
                              numbered(256, 0), numbered(UINT32_MAX, UINT32_MAX)}) {
    for (const std::string& entity : {last, std::string("ab"), std::string("\0", 1), std::string("a")}) {
      keys.push_back(state_key(each, entity));
      EXPECT_LT(states_begin(each), keys.back());
      EXPECT_LT(keys.back(), end_of(states_begin(each)));
    }
  }
  EXPECT_TRUE(std::is_sorted(keys.begin(), keys.end()));
  EXPECT_EQ(end_of(states_begin(numbered(1, UINT32_MAX))), states_begin(numbered(2, 0)));
}

}  // namespace
}  // namespace shoal::journal
