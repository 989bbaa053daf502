// Goal: whoever answers at an address and is no node of the cluster gets nothing, and the log says what is
// wrong; what waited keeps its bounds through all of it. Method: bare ZeroMQ listeners that are silent, talk
// nonsense or lie; a process without descriptors; addresses that are forgotten as they are sent to.
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include <atomic>
#include <cstdint>
#include <memory>
#include <string>
#include <thread>
#include <vector>
#include <zmq.hpp>

#include "cluster/transport/hello.hpp"
#include "shoal/base/descriptor.hpp"
#include "tests/unit/cluster/transport/keyed_nodes.hpp"
#include "tests/unit/cluster/transport/test_node.hpp"

namespace shoal::transport::test {
namespace {

// Binds, and answers each frame with the same parts; with none not at all.
class StrangeListener {
 public:
  explicit StrangeListener(std::vector<std::string> parts, const KeyPair* own = nullptr)
      : socket_(context_, zmq::socket_type::router), parts_(std::move(parts)) {
    socket_.set(zmq::sockopt::linger, 0);
    socket_.set(zmq::sockopt::rcvtimeo, 20);
    if (own != nullptr) {
      socket_.set(zmq::sockopt::curve_server, true);
      socket_.set(zmq::sockopt::curve_secretkey, zmq::buffer(own->secret_key.bytes));
    }
    socket_.bind("tcp://127.0.0.1:*");
    address_ = socket_.get(zmq::sockopt::last_endpoint).substr(std::string("tcp://").size());
    thread_ = std::thread([this] { run(); });
  }
  ~StrangeListener() {
    is_stopping_ = true;
    thread_.join();
  }
  StrangeListener(const StrangeListener&) = delete;
  StrangeListener& operator=(const StrangeListener&) = delete;

  const std::string& address() const { return address_; }
  std::size_t frames() const { return frames_; }
  bool has_only_greetings() const { return has_only_greetings_; }

 private:
  void run() {
    zmq::message_t who;
    zmq::message_t what;
    while (!is_stopping_) {
      if (!socket_.recv(who) || !socket_.recv(what)) continue;
      if (!is_greeting(what.to_string_view())) has_only_greetings_ = false;
      ++frames_;
      if (parts_.empty()) continue;
      socket_.send(who, zmq::send_flags::sndmore);
      for (std::size_t i = 0; i < parts_.size(); ++i) {
        socket_.send(zmq::buffer(parts_[i]),
                     i + 1 < parts_.size() ? zmq::send_flags::sndmore : zmq::send_flags::none);
      }
    }
  }

  zmq::context_t context_;
  zmq::socket_t socket_;
  const std::vector<std::string> parts_;
  std::string address_;
  std::atomic<std::size_t> frames_{0};
  std::atomic<bool> has_only_greetings_{true};
  std::atomic<bool> is_stopping_{false};
  std::thread thread_;
};

Options impatient() {
  Options options = node_options("a", 1);
  options.limits.connect_ms = 100;
  options.limits.handshake_ms = 100;
  return options;
}

TEST(StrangeListenerTest, WhoDoesNotAnswerAHelloGetsNothingElse) {
  TestNode a(impatient());
  StrangeListener silent({});
  ASSERT_TRUE(a.send(silent.address(), "secret"));
  ASSERT_TRUE(a.wait_for_warning(silent.address() + " does not respond"));
  ASSERT_TRUE(a.wait([&] { return a.transport().counters().connections_failed > 2; })) << "it tries on";
  ASSERT_TRUE(a.wait([&] { return silent.frames() > 2; }));
  EXPECT_TRUE(silent.has_only_greetings());
  // A connection may fail before its hello, and the last one may not have failed yet.
  const std::size_t hellos = silent.frames();
  EXPECT_LE(hellos, a.transport().counters().connections_failed + 1) << "one hello for each connection";
  EXPECT_EQ(a.transport().counters().connections_made, 0);
}

// The kernel accepts the connections of a process that gets no CPU.
TEST(StrangeListenerTest, AHandshakeThatTimesOutDoesNotBlameTheKeys) {
  const Descriptor listener(::socket(AF_INET, SOCK_STREAM, 0));
  sockaddr_in bound{};
  bound.sin_family = AF_INET;
  bound.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  socklen_t size = sizeof(bound);
  ASSERT_EQ(::bind(listener.number(), reinterpret_cast<sockaddr*>(&bound), size), 0);
  ASSERT_EQ(::listen(listener.number(), 64), 0);
  ASSERT_EQ(::getsockname(listener.number(), reinterpret_cast<sockaddr*>(&bound), &size), 0);
  const std::string address = "127.0.0.1:" + std::to_string(ntohs(bound.sin_port));
  Options options = impatient();
  options.limits.connect_ms = 60'000;
  TestNode a(std::move(options));
  ASSERT_TRUE(a.send(address, "secret"));
  EXPECT_TRUE(a.wait_for_warning("the handshake with " + address + " timed out after 100 ms"));
}

TEST(StrangeListenerTest, WhoTalksNonsenseGetsNothingElse) {
  TestNode a(impatient());
  StrangeListener odd({std::string("\x01\x01garbage", 9)});
  ASSERT_TRUE(a.send(odd.address(), "secret"));
  ASSERT_TRUE(a.wait_for_warning(odd.address() + " sent an invalid greeting: "));
  StrangeListener parts({"one", "two"});
  ASSERT_TRUE(a.send(parts.address(), "secret"));
  ASSERT_TRUE(a.wait_for_warning(parts.address() + " does not respond"));
  EXPECT_TRUE(a.wait([&] { return a.dropped(Drop::malformed) >= 2; }));
  EXPECT_EQ(a.transport().counters().connections_made, 0);
}

TEST(StrangeListenerTest, ARefusalLaterEndsAConnection) {
  // A welcome for the hello, and the same for the first message: it is heard once.
  TestNode a(node_options("a", 1));
  StrangeListener polite({encode(Welcome{{"b", "127.0.0.1:1", cluster::Uid{2}}})});
  ASSERT_TRUE(a.send(polite.address(), "message"));
  ASSERT_TRUE(a.wait([&] { return polite.frames() >= 2; }));
  EXPECT_EQ(a.transport().counters().connections_made, 1);
  // To one that refuses whatever is said.
  StrangeListener rude({encode(Refusal{"not you"})});
  ASSERT_TRUE(a.send(rude.address(), "message"));
  ASSERT_TRUE(a.wait_for_warning(rude.address() + " refuses this node: not you"));
}

TEST(StrangeListenerTest, AConnectionThatAnswersNoHeartbeatEnds) {
  Options options = node_options("a", 1);
  options.limits.heartbeat_ms = 20;
  TestNode a(options);
  zmq::context_t context;
  zmq::socket_t listener(context, zmq::socket_type::router);
  listener.set(zmq::sockopt::linger, 0);
  listener.set(zmq::sockopt::rcvtimeo, 20'000);
  listener.bind("tcp://127.0.0.1:*");
  const std::string address = listener.get(zmq::sockopt::last_endpoint).substr(std::string("tcp://").size());
  ASSERT_TRUE(a.send(address, "needs no acknowledgement", Channel::membership));
  zmq::message_t who;
  ASSERT_TRUE(listener.recv(who));
  listener.send(who, zmq::send_flags::sndmore);
  const std::string welcome = encode(Welcome{{"b", address, cluster::Uid{2}}});
  listener.send(zmq::buffer(welcome));
  EXPECT_TRUE(a.wait_for_change(Change::Kind::disconnected, address));
}

TEST(StrangeListenerTest, AConnectionThatAnswersItsHeartbeatsStays) {
  Options options = node_options("a", 1);
  options.limits.heartbeat_ms = 250;
  TestNode a(options);
  StrangeListener polite({encode(Welcome{{"b", "127.0.0.1:1", cluster::Uid{2}}})});
  ASSERT_TRUE(a.send(polite.address(), "needs no acknowledgement", Channel::membership));
  ASSERT_TRUE(a.wait([&] { return polite.frames() >= 5; })) << "the hello, the message, three heartbeats";
  EXPECT_EQ(a.transport().counters().connections_lost, 0);
}

TEST(StrangeListenerTest, WhoAcknowledgesWhatWasNeverSent) {
  TestNode a(node_options("a", 1));
  Acknowledgement forged;
  forged.progress[index_of(Channel::user)] = {FrameNumber{1}, FrameNumber{1}};
  StrangeListener eager({encode(forged)});
  ASSERT_TRUE(a.send(eager.address(), "message"));
  ASSERT_TRUE(a.wait_for_warning(eager.address() + " acknowledges a frame that was never sent"));
  EXPECT_GE(a.dropped(Drop::misnumbered), 1);
  EXPECT_GT(a.transport().link(eager.address())->waiting_bytes(Channel::user), 0);
}

TEST(StrangeListenerTest, WhoHasAKeyAndAnotherName) {
  KeyedNodes keys("strange");
  Options options = keys.options("a", 1);
  TestNode a(options);
  StrangeListener liar({encode(Welcome{{"c", "127.0.0.1:1", cluster::Uid{2}}})}, &keys.key("b"));
  keys.allow_key("b", liar.address());
  keys.allow_key("c");
  ASSERT_TRUE(a.reload_allow_list());
  ASSERT_TRUE(a.send(liar.address(), "secret"));
  ASSERT_TRUE(a.wait_for_warning(liar.address() + " identifies itself as 'c', which does not match its key"));
  EXPECT_EQ(a.transport().counters().connections_made, 0);
}

TEST(StrangeListenerTest, AnAddressThatIsNone) {
  TestNode a(impatient());
  for (const char* address : {"no port", "127.0.0.1:port", "127.0.0.1:99999999", "", "ipc://"}) {
    ASSERT_TRUE(a.send(address, "x")) << address;
  }
  ASSERT_TRUE(a.wait_for_warning("tcp://no port is not a valid address"));
  TestNode b(node_options("b", 2));
  EXPECT_TRUE(a.send_and_wait(b, "goes on"));
}

TEST(StrangeListenerTest, AProcessWithoutDescriptorsSaysSoAndGoesOn) {
  TestNode a(node_options("a", 1));
  TestNode b(node_options("b", 2));
  TestNode c(node_options("c", 3));
  ASSERT_TRUE(a.send_and_wait(b, "before"));
  // A sanitizer looks at the first exception of a type through a pipe: it is thrown while there are
  // descriptors.
  ASSERT_TRUE(a.send("nowhere", "lost"));
  ASSERT_TRUE(a.wait_for_warning("nowhere is not a valid address"));
  rlimit limit{};
  ASSERT_EQ(::getrlimit(RLIMIT_NOFILE, &limit), 0);
  // Only the standard streams fit, so a descriptor that ZeroMQ closes later makes no room.
  const rlimit none{STDERR_FILENO + 1, limit.rlim_max};
  ASSERT_EQ(::setrlimit(RLIMIT_NOFILE, &none), 0);
  ASSERT_TRUE(a.send(c, "waits"));
  const bool told = a.wait_for_warning("raise the limit of open files");
  const bool goes_on = a.send_and_wait(b, "meanwhile");
  ASSERT_EQ(::setrlimit(RLIMIT_NOFILE, &limit), 0);
  EXPECT_TRUE(told);
  EXPECT_TRUE(goes_on);
  EXPECT_TRUE(c.wait_for_text("waits"));
}

TEST(StrangeListenerTest, WhatIsForgottenIsReportedToTheLast) {
  constexpr std::uint64_t rounds = 300;
  constexpr std::uint64_t messages = 5;
  TestNode a(node_options("a", 1));
  TestNode b(node_options("b", 2));
  std::vector<std::shared_ptr<Link>> links;
  for (std::uint64_t round = 0; round < rounds; ++round) {
    links.push_back(a.transport().link(b.address()));
    for (std::uint64_t i = 0; i < messages; ++i) {
      Batch batch(Channel::user);
      batch.add("x");
      ASSERT_TRUE(links.back()->send(batch));
    }
    a.transport().forget(b.address());
    Batch batch(Channel::user);
    batch.add("too late");
    EXPECT_EQ(links.back()->send(batch).error().code, ErrorCode::unavailable);
  }
  EXPECT_EQ(a.dropped(Drop::closed), rounds);
  ASSERT_TRUE(a.wait([&] {
    return a.transport().counters().messages_out[2] + a.dropped(Drop::forgotten) == rounds * messages;
  }));
  for (const auto& link : links) EXPECT_EQ(link->waiting_bytes(Channel::user), 0);
}

}  // namespace
}  // namespace shoal::transport::test
