#pragma once
// Hosts with two lanes each, run by hand on the production file log or Kafka log in memory. They share one
// shard, which the test closes and opens as a coordinator would.

#include <gtest/gtest.h>

#include <cstdint>
#include <deque>

#include "host/engine/group/lane_group.hpp"
#include "host/engine/lane.hpp"
#include "host/features/lane_parts.hpp"
#include "host/features/repair/lane/edit_run.hpp"
#include "journal/file/file_lane_log.hpp"
#include "journal/kafka/kafka_log.hpp"
#include "journal/store/store_queue.hpp"
#include "tests/sim/journal/kafka_memory.hpp"
#include "tests/sim/journal/memory_disk.hpp"
#include "tests/unit/host/engine/memory_states.hpp"
#include "tests/unit/host/engine/tally_type.hpp"

namespace shoal::engine::read_ahead_test {

using tally::Tally;
using State = ReadAheadProgress::State;

inline constexpr ShardId the_shard{0};

struct Setting {
  const char* name;
  bool is_kafka;
  Durability durability;
  bool has_store = true;
};

class ReadAheadTest : public testing::TestWithParam<Setting> {
 protected:
  struct Host {
    MemoryStates* states = nullptr;
    std::unique_ptr<journal::Storage> storage;
    std::vector<journal::LaneLog*> logs;
    std::vector<journal::FileLaneLog*> files;
    std::vector<sim::MemoryClient*> clients;
    std::vector<journal::StoreQueue*> stores;
    std::unique_ptr<LaneGroup> group;
    std::shared_ptr<const OpenType> type;
    std::uint64_t file_reads = 0;
    bool is_paused = false;
    bool is_store_paused = false;

    std::optional<ReadAheadProgress> progress() const { return group->read_ahead_progress(*type, the_shard); }
  };

  ReadAheadTest() {
    disk_.set_hook([this](const sim::DiskCall& call) {
      if (call.call == sim::Call::read && call.path.starts_with("data")) ++hosts_[call.process].file_reads;
      return sim::Fault::none;
    });
  }
  ~ReadAheadTest() override {
    for (Host& host : hosts_) stop(host);
    for (const Tally& generation : generations_) EXPECT_EQ(generation.objects, 0);
  }

  // The host has no shard.
  Host& start(const Tally& generation, MemoryStates* states = nullptr) {
    Host& host = hosts_.emplace_back();
    host.states = states != nullptr ? states : &stores_.emplace_back();
    host.storage = disk_.process(static_cast<std::uint32_t>(hosts_.size() - 1));
    std::vector<std::unique_ptr<Lane>> lanes;
    for (std::uint32_t index = 0; index < 2; ++index) lanes.push_back(make_lane(host, LaneIndex{index}));
    host.group = std::make_unique<LaneGroup>(
        std::move(lanes), [this](const modules::EntityType&) { return policy_; }, limits_);
    // Without a cluster, a type opens its shards at once. A lane that does not exist keeps this one away.
    const auto placement = std::make_shared<Placement>(1, [](shoal_bytes, std::uint32_t) { return 0U; });
    host.type = host.group->open_type({generation.type}, placement);
    const LaneIndex lane = placement->lane_of(the_shard);
    placement->set_lane(the_shard, LaneIndex{2});
    run_until([&] { return !host.group->is_opening(); });
    placement->set_lane(the_shard, lane);
    close(host);
    return host;
  }
  Host& start_owner(const Tally& generation) {
    Host& host = start(generation);
    open(host);
    return host;
  }
  Host& start_reader(const Tally& generation, MemoryStates* states = nullptr) {
    Host& host = start(generation, states);
    EXPECT_TRUE(host.group->read_ahead(*host.type, the_shard));
    return host;
  }
  void stop(Host& host) {
    if (!host.group) return;
    host.is_paused = host.is_store_paused = false;
    host.group->drain();
    run_until([&] { return host.group->ended(); });
    EXPECT_FALSE(host.progress());
    host.group.reset();
  }

  std::unique_ptr<Lane> make_lane(Host& host, LaneIndex index) {
    Lane::Options options;
    options.index = index;
    options.lane_count = 2;
    options.lease = std::chrono::milliseconds(20);
    options.checkpoint_bytes = checkpoint_bytes_;
    options.light_checkpoint_bytes = light_checkpoint_bytes_;
    options.store_backlog_bytes_max = 1024 * 1024;
    const auto now = [](void* context) {
      auto& test = *static_cast<ReadAheadTest*>(context);
      return test.now_ns_ += test.ns_per_reading_;
    };
    options.clock = {
        now, now, [](void* test, std::chrono::milliseconds) { static_cast<ReadAheadTest*>(test)->serve(); },
        this};
    if (adjust_lane_) adjust_lane_(host, options);
    auto lane = engine::make_lane(std::move(options));
    std::unique_ptr<journal::LaneLog> log = GetParam().is_kafka ? make_kafka_log(host) : make_file_log(host);
    host.logs.push_back(log.get());
    lane->use_log(std::move(log));
    if (!GetParam().has_store) return lane;
    auto store = std::make_unique<journal::StoreQueue>(*host.states, [] {});
    host.stores.push_back(store.get());
    lane->use_store(std::move(store));
    return lane;
  }
  std::unique_ptr<journal::LaneLog> make_kafka_log(Host& host) {
    auto client = std::make_unique<sim::MemoryClient>(kafka_, chance_, false);
    host.clients.push_back(client.get());
    journal::KafkaLogOptions options;
    options.owner = journal::OwnerId{hosts_.size()};
    options.random = [this] { return ++random_; };
    options.journal_of = [](const std::string&) { return std::optional(journal::JournalId{7}); };
    options.wake = [] {};
    return std::make_unique<journal::KafkaLog>(std::move(client), std::move(options));
  }
  std::unique_ptr<journal::LaneLog> make_file_log(Host& host) {
    journal::FileLaneLogOptions options;
    options.log.owner = journal::OwnerId{hosts_.size()};
    options.log.data.segment_bytes = 64 * 1024;
    options.log.data.random = [this] { return ++random_; };
    options.record_bytes_max = 32 * 1024;
    options.ahead = std::launch::deferred;
    options.wake = [] {};
    auto log = journal::FileLaneLog::open(*host.storage, std::move(options)).value();
    host.files.push_back(log.get());
    return log;
  }

  // Lets a millisecond pass, in which the logs and stores work.
  void serve() {
    now_ns_ += ns_per_ms;
    for (Host& host : hosts_) {
      if (!host.group || host.is_paused) continue;
      for (sim::MemoryClient* client : host.clients) client->land(0, sim::Landing::acknowledged);
      for (journal::FileLaneLog* file : host.files) {
        if (!file->work()) file->idle();
      }
      for (journal::StoreQueue* store : host.stores) {
        if (!host.is_store_paused) store->work();
      }
    }
  }
  void run_until(const std::function<bool()>& is_done) {
    for (const std::int64_t until_ns = now_ns_ + 200'000 * ns_per_ms; !is_done(); serve()) {
      ASSERT_LT(now_ns_, until_ns);
      for (Host& host : hosts_) {
        for (std::uint32_t index = 0; host.group && !host.is_paused && index < 2; ++index) {
          if (Lane& lane = host.group->lane(LaneIndex{index}); !lane.ended()) lane.run_once();
        }
      }
    }
  }
  void pass(std::int64_t ms) {
    run_until([this, until_ns = now_ns_ + ms * ns_per_ms] { return now_ns_ >= until_ns; });
  }

  void open(Host& host) { EXPECT_TRUE(host.group->open_shard(*host.type, the_shard)); }
  void close(Host& host) {
    bool is_closed = false;
    host.group->close_shard(*host.type, the_shard, {}, [&](const std::string&) { is_closed = true; });
    run_until([&] { return is_closed; });
  }
  void move(Host& from, Host& to) {
    close(from);
    open(to);
  }
  void catch_up(Host& host) {
    run_until([&, since_ns = now_ns_] {
      const ReadAheadProgress progress = *host.progress();
      return progress.state == State::reading &&
             now_ns_ - static_cast<std::int64_t>(progress.lag_ms + 20) * ns_per_ms > since_ns;
    });
  }
  std::string await_problem(Host& host) {
    run_until([&] { return host.progress()->state == State::blocked; });
    return host.progress()->problem;
  }
  std::string ask(Host& host, const std::string& id, std::string command = "?", std::string request_id = "") {
    Message message;
    message.type = host.type->number;
    message.id = id;
    message.message = modules::message_number("do");
    message.body = std::move(command);
    message.request_id = std::move(request_id);
    message.deadline = Clock::time_point(std::chrono::nanoseconds(now_ns_) + std::chrono::seconds(100));
    std::optional<std::string> answer;
    message.on_reply = [&](Result<Reply> reply) {
      answer = reply ? reply.value().body : reply.error().message;
    };
    EXPECT_TRUE(host.group->put(*host.type->placement, message));
    run_until([&] { return answer.has_value(); });
    return answer.value_or("").substr(answer.value_or("").find(':') + 1);
  }
  // Writes several segments of the file log.
  void fill(Host& host, int count = 60) {
    for (int i = 0; i < count; ++i) ask(host, "large" + std::to_string(i), "+" + std::string(10'000, 'x'));
  }
  void erase(Host& host, const std::string& id) {
    bool is_erased = false;
    Lane& lane = host.group->lane(*host.type, the_shard);
    erase_entity(lane.core().ctx, lane.core().outflow, lane.find_shard(host.type->number, the_shard), id,
                 [&](auto erased) { is_erased = erased.has_value(); });
    run_until([&] { return is_erased; });
  }
  Shard& shard_of(Host& host) {
    return *host.group->lane(*host.type, the_shard).find_shard(host.type->number, the_shard);
  }
  ShardJournal& journal_of(Host& host) { return *shard_of(host).journal(); }
  // Returns the sequence number at which it begins.
  std::uint64_t checkpoint(Host& host) {
    Checkpoint& checkpoint = journal_of(host).checkpoint();
    run_until([&] { return checkpoint.is_committed() && !checkpoint.is_due(); });
    const std::uint64_t begin = journal_of(host).appended() + 1;
    checkpoint.request();
    run_until([&] { return checkpoint.is_committed() && !checkpoint.is_due(); });
    return begin;
  }
  std::uint64_t log_reads(const Host& host) const {
    return host.file_reads + host.logs[0]->scan_progress() + host.logs[1]->scan_progress();
  }
  journal::LogShard log_shard() const { return {one_.type->number, the_shard}; }

  std::deque<Tally> generations_;
  const Tally& one_ = generations_.emplace_back(Tally::Options{.name = "one", .has_handlers = false});
  TypePolicy policy_ = [] {
    TypePolicy policy;
    policy.durability = GetParam().durability;
    return policy;
  }();
  std::function<void(Host&, Lane::Options&)> adjust_lane_;
  std::size_t checkpoint_bytes_ = SIZE_MAX / 16;
  std::optional<std::size_t> light_checkpoint_bytes_;
  std::int64_t now_ns_ = 1'000 * ns_per_ms;
  std::int64_t ns_per_reading_ = 0;  // lets time slices end
  std::uint64_t random_ = 0;
  sim::SeededChance chance_{1};
  sim::MemoryKafka kafka_{1};
  sim::MemoryDisk disk_;
  ActiveLimits limits_;
  std::deque<MemoryStates> stores_;
  std::deque<Host> hosts_;
};

inline std::string name_of(const testing::TestParamInfo<Setting>& each) { return each.param.name; }

inline const std::vector<Setting> with_stores = {{"file_state", false, Durability::state},
                                                 {"file_events", false, Durability::events},
                                                 {"kafka_state", true, Durability::state},
                                                 {"kafka_events", true, Durability::events}};

}  // namespace shoal::engine::read_ahead_test
