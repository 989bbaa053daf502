// Goal: no peer can abort a node through ZeroMQ's receive queue, or fill that queue without bound. Method:
// byte counts by hand, and TCP connections that speak ZMTP by hand.
#include "cluster/transport/backlog.hpp"

#include <gtest/gtest.h>
#include <sys/socket.h>

#include <cstddef>
#include <string>

#include "cluster/transport/zeromq.hpp"
#include "tests/unit/cluster/transport/raw_peer.hpp"
#include "tests/unit/cluster/transport/test_node.hpp"
#include "tests/waiting.hpp"

namespace shoal::transport::test {
namespace {

using namespace std::string_literals;
using Verdict = Backlog::Verdict;

constexpr std::size_t zmtp_greeting_bytes = 64;

std::string zmtp_command(const std::string& body) { return "\4"s + static_cast<char>(body.size()) + body; }

std::string zmtp_frames(std::size_t count) {
  std::string frames;
  for (std::size_t i = 0; i < count; ++i) frames += "\0\1x"s;
  return frames;
}

void shake_hands(const TcpConnection& line) {
  std::string greeting = "\xff\0\0\0\0\0\0\0\0\x7f\3\1NULL"s;
  greeting.resize(zmtp_greeting_bytes);
  line.send(greeting + zmtp_command("\5READY\x0bSocket-Type\0\0\0\6DEALER"s));
  std::string answer(zmtp_greeting_bytes + 1, '\0');  // and the first byte of its READY
  ASSERT_EQ(::recv(line.fd(), answer.data(), answer.size(), MSG_WAITALL), std::ssize(answer));
}

TEST(BacklogTest, OnlyAConnectionThatIgnoresWithheldAcknowledgementsIsFlooding) {
  Backlog backlog(800);
  EXPECT_EQ(backlog.add(1, 100), Verdict::tolerated);
  EXPECT_FALSE(backlog.is_behind());
  EXPECT_EQ(backlog.add(1, 1), Verdict::tolerated);
  EXPECT_TRUE(backlog.is_behind());
  EXPECT_EQ(backlog.add(1, 800), Verdict::tolerated);
  EXPECT_EQ(backlog.add(2, 800), Verdict::tolerated);
  EXPECT_EQ(backlog.add(1, 1), Verdict::flooding);
  EXPECT_EQ(backlog.add(1, 1), Verdict::tolerated) << "the descriptor may be another connection's by now";
  backlog.drained();
  EXPECT_FALSE(backlog.is_behind());
  EXPECT_EQ(backlog.add(2, 800), Verdict::tolerated);
  EXPECT_EQ(backlog.add(2, 800), Verdict::tolerated);
}

// This is what a paused host finds when a peer has ended in the meantime.
TEST(BacklogTest, APingBehindUnreadFramesOfAResetConnectionAbortsNothing) {
  constexpr std::size_t count = 200;
  ZeroMq zeromq(4);
  Socket listener = zeromq.listener({1'024, 20'000, 20'000, 20'000}, nullptr);
  const std::string address = listener.bind("tcp://127.0.0.1:0").value();
  Parts message;
  {
    const TcpConnection line(address);
    shake_hands(line);
    line.send(zmtp_frames(count) + zmtp_command("\4PING\0\0"s));
    ASSERT_TRUE(comes_true([&] { return listener.ready().in; }));
    const linger reset{1, 0};
    ASSERT_EQ(::setsockopt(line.fd(), SOL_SOCKET, SO_LINGER, &reset, sizeof reset), 0);
  }
  shake_hands(TcpConnection(address));  // by then the library's thread has seen the reset
  std::size_t received = 0;
  EXPECT_TRUE(comes_true([&] {
    while (listener.receive(message, 2)) ++received;
    return received == count;
  }));
}

TEST(BacklogTest, AFloodingConnectionIsClosedAndOthersAreServed) {
  Options options = node_options("b", 2);
  options.limits.backlog_bytes_max = 16 * 1024;
  TestNode a(node_options("a", 1));
  TestNode b(options);
  ASSERT_TRUE(a.send_and_wait(b, "before"));
  const TcpConnection line(b.address());
  shake_hands(line);
  line.send(zmtp_frames(2'000));
  EXPECT_TRUE(line.wait_for_close(20'000));
  EXPECT_TRUE(b.wait_for_warning("ignores flow control"));
  EXPECT_TRUE(a.send_and_wait(b, "after"));
  EXPECT_EQ(a.transport().counters().connections_lost, 0);
}

TEST(BacklogTest, ASenderThatKeepsToItsWindowIsNeverClosed) {
  constexpr std::size_t count = 2'000;
  Options sender = node_options("a", 1);
  sender.limits.send_bytes_max[index_of(Channel::user)] = 128 * 1024;
  Options receiver = node_options("b", 2);
  receiver.limits.backlog_bytes_max = 192 * 1024;
  TestNode a(sender);
  TestNode b(receiver);
  const std::string text(4'000, 'x');
  std::size_t sent = 0;
  ASSERT_TRUE(b.wait([&] {
    while (sent < count && a.send(b, text)) ++sent;
    return b.letters_.size() == count;
  }));
  EXPECT_EQ(a.transport().counters().connections_lost, 0);
}

}  // namespace
}  // namespace shoal::transport::test
