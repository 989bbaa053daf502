// Goal: a slow or failing name server affects only the names that have never been resolved. Method: lookups
// that the test controls, behind a Resolver and behind real transports.

#include "cluster/transport/resolver.hpp"

#include <atomic>
#include <future>

#include "tests/unit/cluster/transport/test_node.hpp"

namespace shoal::transport::test {
namespace {

using Ips = std::vector<std::string>;

class ResolverTest : public testing::Test {
 protected:
  // Names that begin with "hangs" get no answer until the test ends. The others are at 127.0.0.`last_byte_`,
  // and are unknown while that is 0.
  LookUp look_up() {
    return [ended = ended_, last_byte = last_byte_](const std::string& host) -> Result<Ips> {
      if (host.starts_with("hangs")) ended.wait();
      const int byte = *last_byte;
      if (byte == 0) return error(ErrorCode::unavailable, "unknown");
      return Ips{"127.0.0." + std::to_string(byte)};
    };
  }
  Options asking() {
    Options options = node_options("a", 1);
    options.look_up = look_up();
    options.limits.heartbeat_ms = 200;
    return options;
  }
  static std::string port_of(const TestNode& node) { return node.address().substr(node.address().find(':')); }
  void TearDown() override { end_.set_value(); }

  std::promise<void> end_;
  std::shared_future<void> ended_ = end_.get_future().share();
  std::shared_ptr<std::atomic<int>> last_byte_ = std::make_shared<std::atomic<int>>(1);
};

TEST_F(ResolverTest, AHangingNameDelaysNeitherOtherNamesNorTheShutdown) {
  TestNode a(asking());
  TestNode b(node_options("b", 2));
  ASSERT_TRUE(a.send("hangs:1", "lost"));
  ASSERT_TRUE(a.send("b" + port_of(b), "arrives"));
  EXPECT_TRUE(b.wait_for_text("arrives"));
  EXPECT_TRUE(a.wait_for_warning("cannot resolve hangs (the name server does not respond)"));
}

TEST_F(ResolverTest, TheLastAddressIsKeptUntilThereIsANewOne) {
  Resolver resolver(look_up());
  TestNode waiter(node_options("a", 1));
  std::int64_t now_ms = 0;
  const auto resolve = [&] { return resolver.resolve("b:7", now_ms += 100); };
  ASSERT_TRUE(waiter.wait([&] { return !resolve().addresses.empty(); }));
  *last_byte_ = 0;
  ASSERT_TRUE(waiter.wait([&] { return resolve().issue.find("(unknown)") != std::string::npos; }));
  EXPECT_EQ(resolve().addresses, Ips{"127.0.0.1:7"});
  *last_byte_ = 2;
  EXPECT_TRUE(waiter.wait([&] { return resolve().addresses == Ips{"127.0.0.2:7"}; }));
}

TEST_F(ResolverTest, AConnectionToAnOutdatedAddressIsReplaced) {
  TestNode a(asking());
  TestNode other(node_options("other", 2));
  Options options = node_options("b", 3);
  options.bind = "tcp://127.0.0.2" + port_of(other);
  TestNode b(options);
  ASSERT_TRUE(a.send("b" + port_of(b), "astray"));
  ASSERT_TRUE(other.wait_for_text("astray"));
  *last_byte_ = 2;
  EXPECT_TRUE(b.wait([&] { return a.send("b" + port_of(b), "arrives") && b.count("arrives") > 0; }));
}

TEST_F(ResolverTest, RunningLookupsAreBoundedAndLiteralsNeedNone) {
  Resolver resolver(look_up());
  for (std::size_t index = 0; index < Resolver::lookups_max; ++index)
    EXPECT_TRUE(resolver.resolve("hangs" + std::to_string(index) + ":1", 0).is_pending);
  EXPECT_NE(resolver.resolve("b:1", 0).issue.find("too many"), std::string::npos);
  for (const char* literal : {"10.0.0.1:1", "[::1]:1", "ipc://socket"})
    EXPECT_EQ(resolver.resolve(literal, 0).addresses, Ips{literal});
}

}  // namespace
}  // namespace shoal::transport::test
