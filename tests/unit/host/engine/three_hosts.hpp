#pragma once
// The running lanes of three hosts in one process, whose links call each other. The test is the coordinator.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>
#include <cstdint>
#include <future>
#include <mutex>

#include "host/engine/group/lane_group.hpp"
#include "host/engine/lane.hpp"
#include "host/features/lane_parts.hpp"
#include "host/modules/registry.hpp"
#include "tests/modules/fixtures/test_modules.hpp"
#include "tests/waiting.hpp"

namespace shoal::engine {

class ThreeHosts : public testing::Test {
 protected:
  static constexpr std::uint32_t shard_count = 3;  // the last digit of an id
  enum class LinkState : std::uint8_t { works, swallows, is_closed };

  struct TestHost {
    ActiveLimits limits;
    std::unique_ptr<LaneGroup> lanes;
    std::shared_ptr<const OpenType> type;
    std::mutex receiving;
    std::string longest_section;                     // that was sent to it
    std::atomic<LinkState> state{LinkState::works};  // of the links to it
    bool is_reachable = true;
    bool is_member = true;
    bool is_retired = false;
  };

  struct DirectLink final : HostLink {
    DirectLink(std::uint64_t sender, TestHost& receiver) : from(sender), to(receiver) {}
    bool is_open() const override { return to.state != LinkState::is_closed; }
    bool send(std::string_view bytes) override {
      const std::lock_guard lock(to.receiving);
      if (bytes.size() > to.longest_section.size()) to.longest_section = bytes;
      if (to.state == LinkState::works) {
        EXPECT_TRUE(to.lanes->receive(from, bytes).has_value());
      }
      return true;
    }

    std::uint64_t from;
    TestHost& to;
  };

  // Host n has the uid n + 1, and shard n.
  ThreeHosts() {
    EXPECT_TRUE(registry_.load(tests::test_module("script"), {}, {}).has_value());
    for (std::uint32_t index = 0; index < hosts_.size(); ++index) {
      make(hosts_[index], index + 1);
      table_.push_back({index + 1, ++decision_, true, ""});
    }
    publish();
    for (std::uint32_t shard = 0; shard < shard_count; ++shard) open(shard);
  }
  ~ThreeHosts() override {
    for (TestHost& host : hosts_) host.lanes->drain();
    for (TestHost& host : hosts_) host.lanes->join();
  }

  static std::uint32_t last_digit(shoal_bytes key, std::uint32_t) { return key.data[key.size - 1] - 48U; }

  void make(TestHost& host, std::uint64_t uid) {
    Lane::Options options;
    options.lane_count = 2;
    options.host_number = uid;
    options.hosts = std::make_shared<Hosts>(uid);
    options.tell_hold = std::chrono::milliseconds(200);
    std::vector<std::unique_ptr<Lane>> made;
    for (; options.index.value < options.lane_count; ++options.index.value)
      made.push_back(make_lane(options));
    host.lanes = std::make_unique<LaneGroup>(
        std::move(made), [](const modules::EntityType&) { return TypePolicy{}; }, host.limits);
    host.type = host.lanes->open_type({registry_.find_type("script")},
                                      std::make_shared<Placement>(shard_count, last_digit));
    host.lanes->start();
  }

  void publish_to(std::uint32_t index) {
    auto homes = std::make_shared<Homes>();
    homes->types[hosts_[index].type->number] = table_;
    homes->goes_on = goes_on_;
    homes->is_join_known = is_join_known_;
    for (std::uint32_t other = 0; other < hosts_.size(); ++other) {
      if (other == index || !hosts_[other].is_member) continue;
      homes->members.push_back({other + 1, "host-" + std::to_string(other), hosts_[other].is_reachable,
                                std::make_shared<DirectLink>(index + 1, hosts_[other]),
                                hosts_[other].is_retired});
    }
    hosts_[index].lanes->follow(homes);
  }
  void publish() {
    for (std::uint32_t index = 0; index < hosts_.size(); ++index) publish_to(index);
  }

  void open(std::uint32_t shard) {
    const TestHost& host = hosts_[table_[shard].host - 1];
    host.lanes->open_shard(*host.type, ShardId{shard}, {journal::Decision{1, table_[shard].decision}, ""});
  }
  void close(std::uint32_t host, std::uint32_t shard) {
    auto closed = std::make_shared<std::promise<void>>();
    hosts_[host].lanes->close_shard(*hosts_[host].type, ShardId{shard}, {},
                                    [closed](const std::string&) { closed->set_value(); });
    closed->get_future().wait();
  }
  void settle(std::uint32_t shard, std::uint32_t host) {
    table_[shard] = {host + 1, ++decision_, true, ""};
    publish();
    open(shard);
  }

  Message message_to(const std::string& id, const std::string& script) const {
    Message message;
    message.type = hosts_[0].type->number;
    message.shard = ShardId{last_digit(to_bytes(id), shard_count)};
    message.id = id;
    message.message = modules::message_number("do");
    message.body = script;
    message.deadline = Clock::now() + std::chrono::seconds(60);
    return message;
  }
  void put(std::uint32_t host, Message message) {
    EXPECT_TRUE(comes_true([&] { return hosts_[host].lanes->put(*hosts_[host].type->placement, message); }));
  }
  void tell(std::uint32_t host, const std::string& id, const std::string& script) {
    put(host, message_to(id, script));
  }
  // The reply's body, or why there is none.
  std::future<std::string> ask(std::uint32_t host, Message message) {
    auto promise = std::make_shared<std::promise<std::string>>();
    message.on_reply = [promise](const Result<Reply>& reply) {
      promise->set_value(reply ? reply.value().body : reply.error().message);
    };
    put(host, std::move(message));
    return promise->get_future();
  }
  std::future<std::string> ask(std::uint32_t host, const std::string& id, const std::string& script) {
    return ask(host, message_to(id, script));
  }

  // Shard 2 takes no messages. They fill their room until an ask is refused for this reason, and shard 0 of
  // the same type can still move.
  void expect_capacity_beside_a_full_shard(const std::string& reason) {
    const std::string large = "note " + std::string(1'000'000, 'x');
    for (int i = 0; i < 16; ++i) tell(0, "a2", large);
    EXPECT_THAT(ask(0, "a2", large).get(),
                testing::AllOf(testing::StartsWith("overloaded"), testing::HasSubstr(reason)));
    table_[0] = {3, ++decision_, false, ""};
    publish();
    close(0, 0);
    const std::uint64_t held = count_of(0, &RemoteCounters::held);
    auto reply = ask(0, "a0", large + ";reply moved");
    EXPECT_TRUE(comes_to(0, &RemoteCounters::held, held + 1));
    table_[0].is_settled = true;
    publish();
    open(0);
    EXPECT_EQ(reply.get(), "moved");
  }

  std::uint64_t count_of(std::uint32_t host, std::atomic<std::uint64_t> RemoteCounters::*counter) const {
    const LaneGroup& lanes = *hosts_[host].lanes;
    return (lanes.lane(LaneIndex{0}).counters().remote.*counter) +
           (lanes.lane(LaneIndex{1}).counters().remote.*counter);
  }
  bool comes_to(std::uint32_t host, std::atomic<std::uint64_t> RemoteCounters::*counter,
                std::uint64_t count) const {
    return comes_true([&] { return count_of(host, counter) == count; });
  }

  tests::TestDirectory directory_;
  tests::LogLines log_;
  modules::Registry registry_{modules::Registry::Options{directory_ / "copies", log_.function(), "0.1.0"}};
  std::array<TestHost, 3> hosts_;
  std::vector<ShardHome> table_;
  std::uint64_t decision_ = 0;
  bool goes_on_ = true;
  bool is_join_known_ = true;
};

}  // namespace shoal::engine
