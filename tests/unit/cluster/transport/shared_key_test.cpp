// Goal: nodes with a shared key talk only to each other, and to a keyless node of their user until the key is
// required. Method: real transports on loopback, with the same key, another one, or none.
#include <fcntl.h>
#include <gtest/gtest.h>

#include <atomic>
#include <optional>
#include <string>

#include "cluster/transport/socket_peer.hpp"
#include "tests/unit/cluster/transport/raw_peer.hpp"
#include "tests/unit/cluster/transport/relay.hpp"
#include "tests/unit/cluster/transport/test_node.hpp"

namespace shoal::transport::test {
namespace {

bool has_accepted_connection(const std::string& address) {
  for (int descriptor = 0; descriptor < 1024; ++descriptor) {
    const auto local = local_end(descriptor);
    if (local && local->text() == address && remote_end(descriptor)) return true;
  }
  return false;
}

class SharedKeyTest : public testing::Test {
 protected:
  Options keyed(const std::string& name, std::uint64_t uid, const SecretKey& secret) {
    Options options = node_options(name, uid);
    options.shared_key = SharedKey{secret, name + ".key", [this] { return is_required_.load(); }};
    return options;
  }

  std::atomic<bool> is_required_{false};
  const SecretKey secret_ = generate_key_pair().secret_key;
  TestNode a_{keyed("a", 1, secret_)};
};

TEST_F(SharedKeyTest, HoldersOfTheKeyKeepTheirConnectionsWhenItBecomesRequired) {
  TestNode b(keyed("b", 2, secret_));
  for (const std::string text : {"before", "after"}) {
    ASSERT_TRUE(a_.send_and_wait(b, text));
    ASSERT_TRUE(b.send_and_wait(a_, text));
    is_required_ = true;
  }
  EXPECT_EQ(a_.transport().counters().connections_made, 1U);
  EXPECT_EQ(b.transport().counters().connections_made, 1U);
  TestNode late(keyed("late", 3, secret_));
  EXPECT_TRUE(late.send_and_wait(a_, "late"));
}

TEST_F(SharedKeyTest, AnotherKeyIsRefusedEvenBeforeAKeyIsRequired) {
  TestNode other(keyed("other", 2, generate_key_pair().secret_key));
  EXPECT_TRUE(other.send_until_warned(a_, "in", "does not have the key in other.key"));
  EXPECT_TRUE(a_.send_until_warned(other, "out", "does not have the key in a.key"));
  EXPECT_EQ(a_.transport().counters().connections_made + other.transport().counters().connections_made, 0U);
}

TEST_F(SharedKeyTest, AKeylessNodeIsHeardOnlyUntilTheKeyIsRequired) {
  TestNode old(node_options("old", 2));
  ASSERT_TRUE(old.send_and_wait(a_, "in"));
  ASSERT_TRUE(a_.send_and_wait(old, "out"));
  EXPECT_TRUE(old.warnings_.empty()) << old.warnings_.front();

  is_required_ = true;
  EXPECT_TRUE(old.send_until_warned(a_, "too late", "it has no key, which the cluster's version requires"));
  EXPECT_TRUE(a_.wait_for_warning("'old' at " + old.address() + " is refused"));
  EXPECT_EQ(a_.count("too late"), 0U);
  TestNode listener(node_options("listener", 3));
  EXPECT_TRUE(a_.send_until_warned(listener, "secret", listener.address() + " is refused: it has no key"));
  EXPECT_EQ(listener.transport().counters().messages_in[index_of(Channel::user)], 0U);
}

// Stops a node just before it checks a keyless peer's user. It must outlive the node.
class HeldCheck {
 public:
  Options added_to(Options options) {
    options.shared_key->is_required = [this] {
      has_begun_ = true;
      is_held_.wait(true);
      return false;
    };
    return options;
  }
  bool has_begun() const { return has_begun_; }
  void release() {
    is_held_ = false;
    is_held_.notify_all();
  }

 private:
  std::atomic<bool> has_begun_{false};
  std::atomic<bool> is_held_{true};
};

TEST_F(SharedKeyTest, AKeylessHelloIsRefusedIfItsConnectionEndsBeforeTheCheck) {
  HeldCheck check;
  TestNode b(check.added_to(keyed("b", 2, secret_)));
  {
    RawPeer gone(b.address());
    gone.send(encode(Hello{"test", {"gone", "127.0.0.1:1", cluster::Uid{9}}}));
    EXPECT_TRUE(a_.wait([&] { return check.has_begun(); }));
  }
  EXPECT_TRUE(a_.wait([&] { return !has_accepted_connection(b.address()); }));
  TestNode old(node_options("old", 3));
  EXPECT_TRUE(old.send(b, "in"));
  EXPECT_TRUE(a_.wait([&] { return has_accepted_connection(b.address()); }));
  check.release();
  EXPECT_TRUE(b.wait_for_warning("'gone' at 127.0.0.1:1 is refused: its connection may have ended"));
  EXPECT_TRUE(b.wait_for_text("in"));
}

// Returns the descriptor of this process's connection to the address, or -1.
int connection_to(const std::string& address) {
  for (int descriptor = 0; descriptor < 1024; ++descriptor) {
    const auto remote = remote_end(descriptor);
    if (remote && remote->text() == address) return descriptor;
  }
  return -1;
}

TEST_F(SharedKeyTest, AKeylessWelcomeIsRefusedIfItsDescriptorIsReusedBeforeTheCheck) {
  HeldCheck check;
  TestNode b(check.added_to(keyed("b", 2, secret_)));
  TestNode own(node_options("own", 4));
  EXPECT_TRUE(own.send_and_wait(a_, "in"));
  std::optional<TestNode> gone(std::in_place, node_options("gone", 3));
  const std::string address = gone->address();
  EXPECT_TRUE(b.send(address, "out"));
  EXPECT_TRUE(a_.wait([&] { return check.has_begun(); }));
  const int descriptor = connection_to(address);
  gone.reset();
  EXPECT_TRUE(a_.wait([&] { return ::fcntl(descriptor, F_GETFD) < 0; }));
  const Descriptor reused(::fcntl(connection_to(a_.address()), F_DUPFD_CLOEXEC, descriptor));
  EXPECT_EQ(reused.number(), descriptor);
  check.release();
  EXPECT_TRUE(b.wait_for_warning(address + " is refused: it has no key, and its connection ended"));
  EXPECT_EQ(b.transport().counters().connections_made, 0U);
}

TEST_F(SharedKeyTest, AProofHoldsOnlyOnItsOwnConnection) {
  TestNode b(keyed("b", 2, secret_));
  const Relay relay(b.address());
  ASSERT_TRUE(a_.send(relay.address(), "forwarded"));
  EXPECT_TRUE(a_.wait_for_warning("or the connection is forwarded"));
  ASSERT_TRUE(a_.send_and_wait(b, "direct"));
  EXPECT_EQ(b.count("forwarded"), 0U);
}

TEST_F(SharedKeyTest, AKeyedHelloOnAnUnannouncedConnectionCountsAsKeyless) {
  is_required_ = true;
  RawPeer peer(a_.address());
  peer.send(encode(KeyedHello{{"test", {"raw", "127.0.0.1:1", cluster::Uid{9}}}, ""}));
  EXPECT_TRUE(a_.wait_for_warning("'raw' at 127.0.0.1:1 is refused: it has no key"));
}

}  // namespace
}  // namespace shoal::transport::test
