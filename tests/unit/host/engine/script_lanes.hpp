#pragma once
// Two running lanes without Kafka that have the types "script" and "blocking" in four shards each. An
// entity's shard is the last digit of its id, so that "a0" and "b2" live on lane 0, "c1" and "d3" on lane 1.
// An id may be TYPE/ID; without a type it is one of SCRIPT_TYPE, with which a test is built.

#include <gtest/gtest.h>

#include <cstdint>
#include <functional>
#include <future>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "host/engine/lane.hpp"
#include "host/modules/registry.hpp"
#include "shoal/base/bytes.hpp"
#include "tests/modules/fixtures/test_modules.hpp"
#include "tests/unit/host/engine/lane_time.hpp"
#include "tests/unit/host/engine/memory_log.hpp"

#ifndef SCRIPT_TYPE
#define SCRIPT_TYPE "script"
#endif
#include "host/features/lane_parts.hpp"
#include "tests/waiting.hpp"

namespace shoal::engine {

class ScriptLanes : public testing::Test {
 protected:
  static constexpr std::uint32_t lanes_made = 2;
  static constexpr std::uint32_t shard_count = 4;
  static constexpr std::uint32_t thread_count = 2;

  explicit ScriptLanes(const std::function<void(TypePolicy&)>& change_policy = {},
                       std::chrono::milliseconds tell_hold = std::chrono::milliseconds(1'000),
                       std::shared_ptr<std::atomic<std::uint32_t>> active_max = nullptr,
                       const std::function<void(Lane::Options&)>& change_lane = {},
                       MemoryJournal* journal = nullptr)
      : active_max_(std::move(active_max)) {
    const auto loaded = registry_.load(tests::test_module("script"), {}, {});
    EXPECT_TRUE(loaded.has_value()) << loaded.error().message;
    std::vector<Lane*> all;
    for (std::uint32_t index = 0; index < lanes_made; ++index) {
      Lane::Options options;
      options.index = LaneIndex{index};
      options.lane_count = lanes_made;
      options.host_number = 7;
      options.outputs.emplace_back();  // to which nobody sends; reports can be of it
      options.tell_hold = tell_hold;
      options.clock = clock_.for_lane();
      options.dead_letters = &dead_letter_log_;
      if (change_lane) change_lane(options);
      lanes_.push_back(make_lane(std::move(options)));
      if (journal != nullptr)
        lanes_.back()->use_log(std::make_unique<MemoryLog>(*journal, lanes_.back()->waker()));
      all.push_back(lanes_.back().get());
    }
    for (const auto& lane : lanes_) lane->connect(all);
    open("script", change_policy);
    open("blocking", change_policy);
    for (const auto& lane : lanes_) lane->start();
  }
  ~ScriptLanes() override {
    for (const auto& lane : lanes_) lane->drain();
    for (const auto& lane : lanes_) lane->join();
    pool_->join();
  }

  void open(std::string_view name, const std::function<void(TypePolicy&)>& change_policy) {
    TypePlan plan;
    plan.placement = std::make_shared<Placement>(shard_count, partition_of);
    for (std::uint32_t shard = 0; shard < shard_count; ++shard)
      plan.placement->set_lane(ShardId{shard}, LaneIndex{shard % lanes_made});
    plan.type = registry_.find_type(name);
    plan.active_max = active_max_;
    if (change_policy) change_policy(plan.policy);
    if (plan.type->behaviour.may_block()) {
      pool_ =
          std::make_shared<BlockingPool>(BlockingPool::Options{std::string(name), thread_count, lanes_made});
      plan.pool = pool_;
    }
    const bool is_default = name == SCRIPT_TYPE;
    if (is_default) default_type_ = plan.type->number;
    placements_[plan.type->number] = plan.placement;
    for (const auto& lane : lanes_) {
      plan.counters = std::make_shared<TypeCounters>();
      if (is_default) counters_.push_back(plan.counters);
      lane->put([plan](Lane& self) { self.open_type(plan); });
    }
  }

  TypeNumber type_of(std::string_view address) const {
    const std::size_t slash = address.find('/');
    return slash == std::string_view::npos ? default_type_ : journal::type_number(address.substr(0, slash));
  }

  static std::uint32_t partition_of(shoal_bytes key, std::uint32_t) {
    return static_cast<std::uint32_t>(key.data[key.size - 1] - '0') % shard_count;
  }

  Lane& lane_of(const Message& message) {
    const bool is_open = placements_.contains(message.type);
    return *lanes_[is_open ? placements_.at(message.type)->lane_of(message.shard).value : 0];
  }
  Lane& lane_of(std::string_view id) { return lane_of(make(id, "")); }

  Message make(std::string_view address, std::string_view body, std::string_view name = "do") const {
    Message message;
    const std::string_view id = address.substr(address.find('/') + 1);  // all of it without a '/'
    message.type = type_of(address);
    message.shard = ShardId{partition_of(to_bytes(id), shard_count)};
    message.id = id;
    message.message = modules::message_number(name);
    message.body = std::string(body);
    message.deadline = Clock::now() + std::chrono::seconds(30);
    return message;
  }

  bool put(Message message) {
    Lane& lane = lane_of(message);
    auto message_batch = std::make_unique<MessageBatch>();
    add(*message_batch, message);
    return lane.put(message_batch);
  }

  void tell(std::string_view id, std::string_view script) { EXPECT_TRUE(put(make(id, script))); }

  // Tells all of them at once and waits for all their turns, which end in any order where the type blocks.
  void tell_and_wait(const std::vector<std::string>& ids, std::string_view script) {
    const auto processed = std::make_shared<std::atomic<std::size_t>>(0);
    for (const std::string& id : ids) {
      Message message = make(id, script);
      message.receipt = Receipt::processed;
      message.on_reply = [processed](const Result<Reply>& reply) { *processed += reply ? 1 : 0; };
      EXPECT_TRUE(put(std::move(message)));
    }
    EXPECT_TRUE(comes_true([&] { return *processed == ids.size(); }));
  }

  Result<Reply> ask(Message message) {
    auto promise = std::make_shared<std::promise<Result<Reply>>>();
    auto answer = promise->get_future();
    message.on_reply = [promise](Result<Reply> reply) { promise->set_value(std::move(reply)); };
    EXPECT_TRUE(put(std::move(message)));
    if (answer.wait_for(std::chrono::seconds(40)) != std::future_status::ready)
      return error(ErrorCode::failed, "the lane is stuck");
    return answer.get();
  }
  Result<Reply> ask(std::string_view id, std::string_view script) { return ask(make(id, script)); }

  // The reply's body, or why there is none.
  std::string answer(std::string_view id, std::string_view script) {
    const auto reply = ask(id, script);
    return reply ? reply.value().body : reply.error().message;
  }

  // The entity's notes once they are `expected`, else as they are after a while.
  std::string notes(std::string_view id, std::string_view expected) {
    const auto deadline = Clock::now() + std::chrono::seconds(20);
    std::string notes;
    do {
      notes = answer(id, "read");
    } while (notes != expected && Clock::now() < deadline);
    return notes;
  }

  std::uint64_t entities() const { return sum(&TypeCounters::entities); }
  std::uint64_t parked() const { return sum(&TypeCounters::parked); }
  std::uint64_t retained_bytes() const { return sum(&TypeCounters::retained_bytes); }

  std::uint64_t sum(std::atomic<std::uint64_t> TypeCounters::*counter) const {
    std::uint64_t sum = 0;
    for (const auto& of_lane : counters_) sum += (of_lane.get()->*counter).load();
    return sum;
  }

  // True once so many are active, and no more.
  bool grows_to(std::uint64_t count) const {
    return comes_true([&] { return entities() >= count; }) && entities() == count;
  }

  // True once no more than so many are active.
  bool shrinks_to(std::uint64_t count) const {
    return comes_true([&] { return entities() <= count; });
  }

  // Runs on the entity's lane and gives what `call` does.
  bool on_lane_of(std::string_view id, const std::function<bool(Lane&)>& call) {
    std::promise<bool> promise;
    lane_of(id).put([&](Lane& lane) { promise.set_value(call(lane)); });
    return promise.get_future().get();
  }

  std::uint64_t dead_letters(DeadLetterReason reason) const {
    std::uint64_t sum = 0;
    for (const auto& lane : lanes_) {
      sum += lane->counters().message_dead_letters_by_reason[static_cast<std::size_t>(reason)].load();
    }
    return sum;
  }

  StoppableClock clock_;
  tests::TestDirectory directory_;
  tests::LogLines log_;
  DeadLetterLog dead_letter_log_{lanes_made};
  modules::Registry registry_{modules::Registry::Options{directory_ / "copies", log_.function(), "0.1.0"}};
  std::map<TypeNumber, std::shared_ptr<Placement>> placements_;
  TypeNumber default_type_;
  std::shared_ptr<std::atomic<std::uint32_t>> active_max_;  // null: what the policy says counts
  std::shared_ptr<BlockingPool> pool_;                      // of "blocking"
  std::vector<std::shared_ptr<TypeCounters>> counters_;     // of SCRIPT_TYPE, one a lane
  std::vector<std::unique_ptr<Lane>> lanes_;
};

}  // namespace shoal::engine
