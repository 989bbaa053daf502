#pragma once
// ReplacementTest runs a lane with a log and a store in memory, and generations of the type "tally".

#include <gtest/gtest.h>

#include <cstdint>
#include <deque>
#include <future>

#include "host/engine/group/lane_group.hpp"
#include "host/engine/lane.hpp"
#include "host/features/lane_parts.hpp"
#include "tests/unit/host/engine/durable_host.hpp"
#include "tests/unit/host/engine/tally_type.hpp"

namespace shoal::engine::tally {

using modules::Rollout;

enum class Kind : std::uint8_t { plain, blocking, state, events };

class ReplacementTest : public testing::TestWithParam<Kind> {
 protected:
  static constexpr std::uint32_t shards = 2;

  ~ReplacementTest() override {
    stop();
    for (const Tally& generation : generations_) EXPECT_EQ(generation.objects, 0);
  }

  static bool is_durable() { return GetParam() == Kind::state || GetParam() == Kind::events; }
  Tally& make(Tally::Options options) {
    options.blocks = GetParam() == Kind::blocking;
    return generations_.emplace_back(std::move(options));
  }

  void start(Rollout rollout) {
    Lane::Options options;
    options.lease = std::chrono::milliseconds(20);
    options.checkpoint_bytes = checkpoint_bytes_;
    options.clock = {
        [](void* ahead) { return steady_ns() + static_cast<std::atomic<std::int64_t>*>(ahead)->load(); },
        [](void*) { return wall_clock_ns(); }, nullptr, &ahead_ns_};
    std::vector<std::unique_ptr<Lane>> lanes;
    Lane& lane = *lanes.emplace_back(make_lane(std::move(options)));
    lane.use_log(std::make_unique<MemoryLog>(journal_, lane.waker()));
    journal::StoreThreadOptions store;
    store.wake = lane.waker();
    lane.use_store(std::make_unique<journal::StoreThread>(states_, std::move(store)));
    const auto policy_of = [this](const modules::EntityType&) {
      TypePolicy policy;
      policy.indexes = indexes_;
      if (is_durable())
        policy.durability = GetParam() == Kind::state ? Durability::state : Durability::events;
      policy.blocking_threads = 2;
      return policy;
    };
    group_.emplace(std::move(lanes), policy_of, limits_);
    type_ = group_->open_type(std::move(rollout),
                              std::make_shared<Placement>(shards, durable_test::partition_of));
    group_->start();
  }
  void stop() {
    if (!group_) return;
    group_->drain();
    group_->join();
    if (type_->pool) type_->pool->join();
    group_.reset();
    type_.reset();
  }

  Message message_of(const std::string& id, std::string command, std::string_view name = "do") const {
    Message message;
    message.type = type_->number;
    message.shard = ShardId{durable_test::partition_of(to_bytes(id), shards)};
    message.id = id;
    message.message = modules::message_number(name);
    message.body = std::move(command);
    message.deadline = Clock::now() + std::chrono::hours(1'000);
    return message;
  }
  void tell(const std::string& id, std::string command) {
    Message message = message_of(id, std::move(command));
    EXPECT_TRUE(group_->put(*type_->placement, message));
  }
  std::future<Result<Reply>> start_ask(const std::string& id, std::string command,
                                       std::string_view name = "do") {
    Message message = message_of(id, std::move(command), name);
    const auto promise = std::make_shared<std::promise<Result<Reply>>>();
    message.on_reply = [promise](Result<Reply> reply) { promise->set_value(std::move(reply)); };
    EXPECT_TRUE(group_->put(*type_->placement, message));
    return promise->get_future();
  }
  std::string ask(const std::string& id, std::string command = "?", std::string_view name = "do") {
    auto reply = start_ask(id, std::move(command), name);
    return durable_test::text_of(reply);
  }
  bool becomes(const std::string& id, const std::string& answer) {
    return comes_true([&] { return ask(id) == answer; });
  }
  void pass_hours(std::int64_t hours) {
    ahead_ns_ += hours * std::int64_t{hour_ms} * ns_per_ms;
    await_tick(group_->lane(LaneIndex{0}));
  }

  // Gives the progress when no shard has work left.
  RolloutProgress roll_out(Rollout rollout) {
    group_->roll_out(*type_, std::move(rollout));
    return settled();
  }
  RolloutProgress settled() {
    RolloutProgress progress;
    EXPECT_TRUE(comes_true([&] {
      progress = type_->rollout->progress();
      return progress.is_applied && progress.switching_shards == 0;
    }));
    return progress;
  }
  // Goes all the way from one generation to the other.
  void replace(const Tally& from, const Tally& to) {
    EXPECT_EQ(roll_out({from.type, to.type, 100}).finished_shards.size(), shards);
    roll_out({to.type});
    EXPECT_EQ(from.objects, 0);
  }
  std::uint64_t unknown_messages() const {
    const auto& by_reason = group_->lane(LaneIndex{0}).counters().message_dead_letters_by_reason;
    return by_reason[static_cast<std::size_t>(DeadLetterReason::unknown_message)];
  }

  // An id whose hash gives it to the new generation at share 50, or one whose hash does not.
  static std::string id_below_half() {
    return first_id([](std::uint64_t hash) { return hash % 100 < 50; });
  }
  static std::string id_above_half() {
    return first_id([](std::uint64_t hash) { return hash % 100 >= 50; });
  }
  static std::string first_id(bool (*accepts)(std::uint64_t)) {
    for (int number = 0;; ++number) {
      if (accepts(hash_of(std::to_string(number)))) return std::to_string(number);
    }
  }

  std::deque<Tally> generations_;
  std::vector<std::string> indexes_;
  MemoryJournal journal_;
  MemoryStates states_;
  ActiveLimits limits_;
  std::size_t checkpoint_bytes_ = checkpoint_bytes_default;
  std::atomic<std::int64_t> ahead_ns_{0};
  std::optional<LaneGroup> group_;
  std::shared_ptr<const OpenType> type_;
};

inline std::string name_of_kind(const testing::TestParamInfo<Kind>& each) {
  return std::array{"plain", "blocking", "state", "events"}.at(static_cast<std::size_t>(each.param));
}

}  // namespace shoal::engine::tally
