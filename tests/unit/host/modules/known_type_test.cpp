// Goal: each message is found by its name and by its number, and no other. Method: so many that their
// numbers meet in the cells of the map.
#include "host/modules/known_type.hpp"
#include <gtest/gtest.h>
#include <cstdint>

namespace shoal::modules {
namespace {

TEST(KnownTypeTest, FindsItsMessagesAndNoOthers) {
  std::vector<MessageType> messages;
  for (std::uint32_t index = 0; index < 1'000; ++index)
    messages.push_back({"m" + std::to_string(index), SHOAL_CODEC_JSON, 0, index});
  const KnownType type("123456789", messages);
  EXPECT_EQ(type.number.value, 0xe3069283);
  for (const MessageType& one : messages) {
    EXPECT_EQ(type.message(message_number(one.name)).index, one.index);
    EXPECT_EQ(type.find_message(one.name), type.find_message(one.number));
    EXPECT_EQ(type.find_message(message_number(one.name + "?")), nullptr);
  }
  EXPECT_EQ(type.find_message(MessageNumber{}), nullptr);
}

}  // namespace
}  // namespace shoal::modules
