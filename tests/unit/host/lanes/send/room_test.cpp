// Goal: whatever is full, only that work is held which would add to it. Method: each kind of room is missing
// once.

#include "host/lanes/send/room.hpp"

#include <gtest/gtest.h>

#include <string>

namespace shoal::lanes {
namespace {

// What may begin: own turns, records, messages, turns that have returned.
std::string admitted(const Room& room) {
  std::string names;
  if (room.for_own_turn()) names += "own ";
  if (room.for_record()) names += "records ";
  if (room.for_message()) names += "messages ";
  if (room.for_returned_turn()) names += "returned ";
  return names;
}

TEST(RoomTest, AllBeginsWhereThereIsRoom) { EXPECT_EQ(admitted({}), "own records messages returned "); }

TEST(RoomTest, AFullProducerOrLogHoldsAllThatMaySendOrChange) {
  EXPECT_EQ(admitted({.in_producer = false}), "returned ");
  EXPECT_EQ(admitted({.in_log = false}), "returned ");
}

TEST(RoomTest, MessagesGoOnWhileMailWaitsForOtherLanes) {
  EXPECT_EQ(admitted({.in_other_lanes = false}), "messages returned ");
  EXPECT_EQ(admitted({.in_other_lanes = false, .for_waiting_mail = false}), "");
}

TEST(RoomTest, TheLanesOwnMailRunsBeforeMoreIsSentToIt) {
  EXPECT_EQ(admitted({.for_own_mail = false}), "messages ");
}

TEST(RoomTest, TellsThatWaitHoldRecordsOnly) {
  EXPECT_EQ(admitted({.in_other_hosts = false}), "own messages returned ");
}

}  // namespace
}  // namespace shoal::lanes
