// Goal: a descriptor stays suspect until the last frames of its ended connection have been read, and no
// longer. Method: the events of ZeroMQ's thread and of the reader, in each order.
#include "cluster/transport/ended_connections.hpp"

#include <gtest/gtest.h>

namespace shoal::transport {
namespace {

TEST(EndedConnectionsTest, AnEmptyQueueProvesNothingWhileTheDescriptorIsOpen) {
  EndedConnections connections;
  connections.ended(7);
  connections.find_closed([](int) { return true; });
  connections.drained();
  EXPECT_TRUE(connections.awaits_close());
  connections.accepted(7);
  EXPECT_TRUE(connections.contains(7)) << "the former connection's hello may be queued now";
  connections.drained();
  EXPECT_FALSE(connections.contains(7));
  EXPECT_FALSE(connections.awaits_close());
}

TEST(EndedConnectionsTest, AClosedDescriptorIsForgottenWithItsFrames) {
  EndedConnections connections;
  connections.ended(7);
  connections.ended(8);
  connections.find_closed([](int descriptor) { return descriptor == 8; });
  EXPECT_TRUE(connections.contains(7));
  connections.drained();
  connections.accepted(7);
  EXPECT_FALSE(connections.contains(7));
  EXPECT_TRUE(connections.contains(8));
}

}  // namespace
}  // namespace shoal::transport
