// Goal: whatever is full, only that work is held which would add to it. Method: each kind of room is
// missing once.

#include "host/engine/outputs/capacity.hpp"

#include <gtest/gtest.h>

#include <string>

namespace shoal::engine {
namespace {

// What may begin: own turns, records, messages, turns that have returned.
std::string admitted(const Capacity& capacity) {
  std::string names;
  if (capacity.for_own_turn()) names += "own ";
  if (capacity.for_record()) names += "records ";
  if (capacity.for_message()) names += "messages ";
  if (capacity.for_returned_turn()) names += "returned ";
  return names;
}

TEST(CapacityTest, AllBeginsWhereThereIsCapacity) {
  EXPECT_EQ(admitted({}), "own records messages returned ");
}

TEST(CapacityTest, AFullProducerOrLogHoldsAllThatMaySendOrChange) {
  EXPECT_EQ(admitted({.in_producer = false}), "returned ");
  EXPECT_EQ(admitted({.in_log = false}), "returned ");
}

TEST(CapacityTest, MessagesGoOnWhileMessagesWaitForOtherLanes) {
  EXPECT_EQ(admitted({.in_other_lanes = false}), "messages returned ");
  EXPECT_EQ(admitted({.in_other_lanes = false, .for_waiting_messages = false}), "");
}

TEST(CapacityTest, TheLanesOwnMessagesRunBeforeMoreIsSentToIt) {
  EXPECT_EQ(admitted({.for_own_messages = false}), "messages ");
}

TEST(CapacityTest, TellsThatWaitHoldRecordsOnly) {
  EXPECT_EQ(admitted({.in_other_hosts = false}), "own messages returned ");
}

}  // namespace
}  // namespace shoal::engine
