// Goal: turns on lanes and on blocking threads read committed states that never go back, while those states
// change. Method: two running lanes with the module "replicas", and a log whose commits can be held back.
#include <gmock/gmock.h>

#include "host/engine/group/lane_group.hpp"
#include "host/engine/lane.hpp"
#include "host/features/lane_parts.hpp"
#include "host/features/replicas/lane/replica_run.hpp"
#include "shoal/json.hpp"
#include "tests/unit/host/engine/durable_host.hpp"

namespace shoal::engine::durable_test {
namespace {

class ReplicasTest : public testing::Test {
 protected:
  using Values = std::vector<std::uint64_t>;

  ReplicasTest() {
    EXPECT_TRUE(registry_.load(tests::test_module("replicas"), {}, {}));
    std::vector<std::unique_ptr<Lane>> lanes;
    for (std::uint32_t index = 0; index < journals_.size(); ++index) {
      Lane::Options options;
      options.index = LaneIndex{index};
      options.lane_count = static_cast<std::uint32_t>(journals_.size());
      options.replicas = &board_;
      Lane& lane = *lanes.emplace_back(make_lane(std::move(options)));
      lane.use_log(std::make_unique<MemoryLog>(journals_[index], lane.waker()));
    }
    group_.emplace(std::move(lanes), policy_of_type, limits_);
    group_->start();
    for (const char* type : {"reader", "slow-reader", "watcher"}) open(type);
  }
  ~ReplicasTest() override {
    group_->drain();
    group_->join();
    for (const auto& [name, type] : types_) {
      if (type->pool) type->pool->join();
    }
  }

  static TypePolicy policy_of_type(const modules::EntityType& type) {
    TypePolicy policy;
    policy.blocking_threads = 2;
    if (type.name == "model" || type.name == "reader") policy.durability = Durability::state;
    if (type.name == "model") policy.replica_bytes_max = 1024 * 1024;
    policy.has_workers = type.name == "watcher";
    if (policy.has_workers) policy.change_message = modules::message_number("changed");
    return policy;
  }
  static Replicas replicas() {
    Replica replica{"model", {}, 1024 * 1024};
    for (const char* reader : {"reader", "slow-reader", "watcher"})
      replica.readers.push_back(modules::NamedType{reader}.number);
    return {replica};
  }

  void open(const std::string& type) {
    types_[type] = group_->open_type({registry_.find_type(type)},
                                     std::make_shared<Placement>(shard_count, partition_of));
  }
  std::future<Result<Reply>> start_ask(const std::string& type, const std::string& id,
                                       std::string_view message, std::string body) {
    const auto promise = std::make_shared<std::promise<Result<Reply>>>();
    Message ask;
    ask.type = types_.at(type)->number;
    ask.shard = types_.at(type)->placement->home(to_bytes(std::string_view(id)));
    ask.id = id;
    ask.message = modules::message_number(message);
    ask.body = std::move(body);
    ask.deadline = Clock::now() + std::chrono::seconds(120);
    ask.on_reply = [promise](Result<Reply> reply) { promise->set_value(std::move(reply)); };
    EXPECT_TRUE(group_->put(*types_.at(type)->placement, ask));
    return promise->get_future();
  }
  std::future<Result<Reply>> start_append(std::uint64_t value) {
    return start_ask("model", "m1", "append", R"({"value":)" + std::to_string(value) + "}");
  }
  std::future<Result<Reply>> start_read(const std::string& type, const std::string& id = "r0") {
    return start_ask(type, id, "read", R"({"id":"m1"})");
  }
  static std::string reply_of(std::future<Result<Reply>> reply) { return text_of(reply); }

  // Returns whether an object that a blocking turn has read is alive after its entity has changed and
  // `meanwhile` has run.
  bool does_object_outlive(const std::function<void()>& meanwhile) {
    open("model");
    reply_of(start_append(1));
    EXPECT_TRUE(comes_true([this] { return reply_of(start_read("slow-reader")) == "[1]"; }));
    auto held = start_ask("slow-reader", "r1", "hold", R"({"step":"hold"})");
    EXPECT_TRUE(comes_true(
        [this] { return reply_of(start_ask("reader", "r0", "hold", R"({"step":""})")) == "true"; }));
    reply_of(start_append(2));
    for (const char* id : {"r0", "r1"})  // one on each lane
      EXPECT_TRUE(comes_true([&] { return reply_of(start_read("reader", id)) == "[1,2]"; }));
    meanwhile();
    reply_of(start_ask("reader", "r0", "hold", R"({"step":"release"})"));
    return text_of(held) == "true";
  }

  tests::TestDirectory directory_;
  modules::Registry registry_{modules::Registry::Options{
      directory_ / "copies", [](shoal_log_level, std::string_view, std::string_view) {}, "0.1.0"}};
  std::array<MemoryJournal, 2> journals_;
  ActiveLimits limits_;
  ReplicaBoard board_{replicas(), [this] { group_->wake(); }};
  std::optional<LaneGroup> group_;
  std::map<std::string, std::shared_ptr<const OpenType>> types_;
};

TEST_F(ReplicasTest, ReadersWaitUntilTheReplicaIsComplete) {
  auto durable = start_read("reader");
  auto blocking = start_read("slow-reader");
  ASSERT_TRUE(comes_true([this] { return !board_.progress(0).obstacle.empty(); }));
  for (const auto* read : {&durable, &blocking})
    EXPECT_EQ(read->wait_for(std::chrono::seconds(0)), std::future_status::timeout);
  open("model");
  EXPECT_EQ(text_of(durable), "[]");
  EXPECT_EQ(text_of(blocking), "[]");
}

TEST_F(ReplicasTest, AChangeIsInvisibleUntilItIsCommitted) {
  open("model");
  EXPECT_EQ(reply_of(start_append(1)), "[1]");
  ASSERT_TRUE(comes_true([this] { return reply_of(start_read("slow-reader")) == "[1]"; }));
  for (MemoryJournal& journal : journals_) journal.holds = true;
  auto appended = start_append(2);
  const Clock::time_point until =
      Clock::now() + std::chrono::milliseconds(50);  // ten intervals between pulls
  do {
    EXPECT_EQ(reply_of(start_read("slow-reader")), "[1]");
  } while (Clock::now() < until);
  for (MemoryJournal& journal : journals_) journal.let_count();
  EXPECT_EQ(text_of(appended), "[1,2]");
  EXPECT_TRUE(comes_true([this] { return reply_of(start_read("slow-reader")) == "[1,2]"; }));
}

TEST_F(ReplicasTest, AReplicaIsDroppedAndPulledAgainWhileTheLanesRun) {
  const auto follow = [this](const Replicas& wanted) {
    board_.follow(wanted);
    for (std::uint32_t index = 0; index < group_->count(); ++index)
      group_->lane(LaneIndex{index}).put([](Lane& lane) { lane.part<ReplicaRun>().follow_board(); });
  };
  open("model");
  for (std::uint64_t value = 1; value <= 2; ++value) {
    follow({});
    const std::string values = reply_of(start_append(value));
    EXPECT_THAT(reply_of(start_read("slow-reader")), testing::HasSubstr("reads"));
    follow({{"other", {TypeNumber{1}}, 1024}, replicas().front()});
    EXPECT_TRUE(comes_true([&] { return reply_of(start_read("slow-reader")) == values; }));
  }
  const auto has_seen = [this] { return reply_of(start_ask("watcher", "0", "get", "{}")); };
  EXPECT_TRUE(comes_true([&] { return has_seen().find(R"("m1":2)") != std::string::npos; }));
}

TEST_F(ReplicasTest, AnObjectOutlivesTheTurnThatHasReadIt) {
  EXPECT_TRUE(does_object_outlive([] {}));
}

// A planted bug, which shows that the test above can fail.
TEST_F(ReplicasTest, AnObjectThatIsFreedDuringATurnIsCaught) {
  EXPECT_FALSE(does_object_outlive([this] { registry_.find_type("slow-reader")->decoded->destroy_all(); }));
}

TEST_F(ReplicasTest, ReadsOnAllThreadsNeverGoBackDuringChanges) {
  open("model");
  reply_of(start_ask("watcher", "0", "get", "{}"));
  std::size_t seen = 0;
  std::uint64_t appended = 0;
  for (int versions = 0; versions < 30;) {
    auto append = start_append(++appended);
    std::vector<std::future<Result<Reply>>> reads;
    for (const char* id : {"r0", "r1", "r2", "r3"}) {
      for (const char* type : {"reader", "slow-reader"}) reads.push_back(start_read(type, id));
    }
    const std::size_t seen_before = seen;
    for (auto& read : reads) {
      const std::size_t size = decode<Values>(json, text_of(read)).size();
      ASSERT_GE(size, seen_before);
      seen = std::max(seen, size);
    }
    if (seen > seen_before) ++versions;
    text_of(append);
  }
  const std::string last = R"("m1":)" + std::to_string(appended) + "}";
  EXPECT_TRUE(
      comes_true([&] { return reply_of(start_ask("watcher", "0", "get", "{}")).find(last) != last.npos; }));
}

}  // namespace
}  // namespace shoal::engine::durable_test
