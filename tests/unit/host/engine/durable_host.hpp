#pragma once
// A host's lane with a durable type, whose log and state store outlive it; and what tests of both
// durabilities, with and without a store, begin with.

#include <gtest/gtest.h>

#include <atomic>
#include <cstdint>
#include <functional>
#include <future>
#include <memory>
#include <mutex>
#include <span>
#include <string>
#include <thread>
#include <type_traits>
#include <utility>
#include <vector>

#include "host/api/entities.hpp"
#include "host/engine/inputs/inspection.hpp"
#include "host/engine/lane.hpp"
#include "host/features/inspection/lane/entity_details.hpp"
#include "host/features/lane_parts.hpp"
#include "host/features/repair/lane/edit_run.hpp"
#include "host/modules/registry.hpp"
#include "journal/store/store_thread.hpp"
#include "shoal/base/bytes.hpp"
#include "tests/modules/fixtures/test_modules.hpp"
#include "tests/unit/host/engine/lane_time.hpp"
#include "tests/unit/host/engine/memory_log.hpp"
#include "tests/unit/host/engine/memory_states.hpp"
#include "tests/waiting.hpp"

namespace shoal::engine::durable_test {

inline constexpr std::uint32_t shard_count = 4;

inline std::uint32_t partition_of(shoal_bytes key, std::uint32_t shards) {
  return static_cast<std::uint32_t>(key.data[key.size - 1] - '0') % shards;
}

// Of a lane that is run by hand: it goes on while the lane waits. `now_ns` outlives it.
inline LaneClock clock_by_hand(std::int64_t& now_ns) {
  return {[](void* now) { return *static_cast<std::int64_t*>(now); },
          [](void* now) { return *static_cast<std::int64_t*>(now); },
          [](void* now, std::chrono::milliseconds timeout) {
            *static_cast<std::int64_t*>(now) += std::chrono::nanoseconds(timeout).count();
          },
          &now_ns};
}

// What it was answered, or why not.
inline std::string text_of(std::future<Result<Reply>>& reply) {
  if (reply.wait_for(std::chrono::seconds(130)) != std::future_status::ready) return "the lane is stuck";
  const auto got = reply.get();
  return got ? got.value().body : got.error().message;
}

// A sink that may refuse what it gets, at once or by a report, or say nothing, and keeps what it takes.
// Outlives its hosts.
class AlertSink final : public kafka::RecordSender {
 public:
  enum class Mood : std::uint8_t { takes, refuses, reports_refusals, never_reports };
  std::atomic<Mood> mood{Mood::takes};
  std::size_t value_bytes_max = SIZE_MAX;                       // what is larger is refused at once
  std::function<void(const kafka::DeliveryReport&)> on_report;  // of the host

  kafka::SendResult send(LaneIndex, std::uint64_t tag, kafka::SinkTopic, shoal_bytes key, shoal_bytes value,
                         std::span<const shoal_header> headers, std::int64_t timestamp_ms) override {
    const Mood now = mood;
    if (now == Mood::refuses) return {kafka::SendStatus::refused, "told to"};
    if (value.size > value_bytes_max) return {kafka::SendStatus::refused, "too large", true};
    if (now == Mood::takes || now == Mood::never_reports) {
      const std::lock_guard lock(mutex_);
      taken_.push_back(std::string(to_view(headers.back().value)) + " " + std::string(to_view(value)));
      std::string& record = records_.emplace_back(to_view(key));
      for (const shoal_header& header : headers.first(headers.size() - 1))
        record.append(" ").append(to_view(header.name)).append("=").append(to_view(header.value));
      record.append(" ").append(is_null(value) ? "null" : to_view(value));
      if (now == Mood::takes) on_report({tag, true, false, 0, ""});
    } else {
      on_report(
          {tag, false, true, 0, "told to",
           std::make_shared<const kafka::RecordCopy>(kafka::copy_of(key, value, headers, timestamp_ms))});
    }
    return {};
  }
  // Ids and values.
  std::vector<std::string> taken() const {
    const std::lock_guard lock(mutex_);
    return taken_;
  }
  // Keys, all headers but the id, and values.
  std::vector<std::string> records() const {
    const std::lock_guard lock(mutex_);
    return records_;
  }

 private:
  mutable std::mutex mutex_;
  std::vector<std::string> taken_;
  std::vector<std::string> records_;
};

// Of a lane's log, which calls `wake`.
using MakeLog = std::function<std::unique_ptr<journal::LaneLog>(std::function<void()> wake)>;

struct HostOptions {
  std::string type;
  TypePolicy policy;
  std::uint32_t shards = shard_count;
  MemoryStates* states = nullptr;  // null: it has no store
  std::size_t checkpoint_bytes = checkpoint_bytes_default;
  std::chrono::milliseconds lease{200};
  AlertSink* alerts = nullptr;  // null: no such sink is configured
  LaneClock clock{};
  std::size_t record_bytes_max = Lane::Options().record_bytes_max;
  TurnLimit turn_limit{};
};

inline TypePolicy policy_of(Durability durability) {
  TypePolicy policy;
  policy.durability = durability;
  return policy;
}

// A host's lane: it ends with this.
class Host {
 public:
  Host(const MakeLog& make_log, modules::Registry& registry, const HostOptions& host)
      : type_(registry.find_type(host.type)), shards_(host.shards) {
    Lane::Options options;
    options.outputs.push_back({"alert-topic", {}});
    options.producer = host.alerts;
    if (host.alerts != nullptr) {
      options.sinks = {"alerts"};
      host.alerts->on_report = [this](const kafka::DeliveryReport& report) {
        lane_->put(std::span(&report, 1));
      };
    }
    options.lease = host.lease;
    options.record_bytes_max = host.record_bytes_max;
    options.turn_limit = host.turn_limit;
    options.clock = host.clock;
    options.checkpoint_bytes = host.checkpoint_bytes;
    lane_ = make_lane(std::move(options));
    lane_->use_log(make_log(lane_->waker()));
    if (host.states != nullptr) {
      journal::StoreThreadOptions store;
      store.retry_ms = 10;
      store.wake = lane_->waker();
      lane_->use_store(std::make_unique<journal::StoreThread>(*host.states, std::move(store)));
    }
    lane_->connect({lane_.get()});
    TypePlan plan;
    plan.placement = std::make_shared<Placement>(shards_, partition_of);
    plan.type = type_;
    plan.policy = host.policy;
    plan.counters = counters_;
    lane_->put([plan](Lane& self) { self.open_type(plan); });
    lane_->start();
  }
  Host(MemoryJournal& journal, modules::Registry& registry, const HostOptions& host)
      : Host(
            [&journal](std::function<void()> wake) {
              return std::make_unique<MemoryLog>(journal, std::move(wake));
            },
            registry, host) {}
  ~Host() {
    lane_->drain();
    lane_->join();
  }

  TypeNumber type() const { return type_->number; }
  std::future<Result<Reply>> start_ask(const std::string& id, std::string_view message, std::string body) {
    return start_ask({}, id, message, std::move(body));
  }
  // `asked` says what is out of the ordinary.
  std::future<Result<Reply>> start_ask(Message asked, const std::string& id, std::string_view message,
                                       std::string body) {
    asked.shard = ShardId{partition_of(to_bytes(std::string_view(id)), shards_)};
    asked.id = id;
    if (asked.type == TypeNumber{}) asked.type = type();
    asked.message = modules::message_number(message);
    asked.body = std::move(body);
    asked.deadline = Clock::now() + std::chrono::seconds(120);
    auto promise = std::make_shared<std::promise<Result<Reply>>>();
    asked.on_reply = [promise](Result<Reply> reply) { promise->set_value(std::move(reply)); };
    auto message_batch = std::make_unique<MessageBatch>();
    engine::add(*message_batch, asked);
    EXPECT_TRUE(lane_->put(message_batch));
    return promise->get_future();
  }
  std::string ask(const std::string& id, std::string_view message, std::string body) {
    auto reply = start_ask(id, message, std::move(body));
    return text_of(reply);
  }
  std::string add(const std::string& id, int by) {
    return ask(id, "add", "{\"by\":" + std::to_string(by) + "}");
  }
  std::string add_then(const std::string& id, int by, const std::string& then) {
    return ask(id, "add", "{\"by\":" + std::to_string(by) + ",\"then\":\"" + then + "\"}");
  }
  // Its state as others see it, or why not.
  std::future<Result<Reply>> start_describe(const std::string& id) {
    auto promise = std::make_shared<std::promise<Result<Reply>>>();
    lane_->put([this, promise, id,
                shard = partition_of(to_bytes(std::string_view(id)), shards_)](Lane& self) {
      show_entity(self.core().ctx, self.core().outflow, self.find_shard(type_->number, ShardId{shard}), id,
                  [promise](Result<management::EntityState> state) {
                    promise->set_value(
                        state ? Result<Reply>(Reply{SHOAL_STATUS_OK, SHOAL_CODEC_JSON, state.value().state})
                              : state.error());
                  });
    });
    return promise->get_future();
  }
  // What the log holds of it: how many records; or why not.
  std::future<std::string> start_history(const std::string& id, std::size_t records_max = 100) {
    auto promise = std::make_shared<std::promise<std::string>>();
    const ShardId shard{partition_of(to_bytes(std::string_view(id)), shards_)};
    const journal::EntityRecords::Wanted wanted{id, journal::Sequence(1), records_max, 1 << 20};
    lane_->put([this, promise, shard, wanted](Lane& self) {
      read_history(self.core().ctx, self.find_shard(type_->number, shard), wanted, [promise](auto found) {
        promise->set_value(!found               ? found.error().message
                           : found.value().next ? "more"
                                                : std::to_string(found.value().records.size()));
      });
    });
    return promise->get_future();
  }
  // What `query(lane)` says on the lane.
  template <class Check>
  auto on_lane(Check query) {
    std::promise<std::invoke_result_t<Check, Lane&>> promise;
    lane_->put([&](Lane& lane) { promise.set_value(query(lane)); });
    return promise.get_future().get();
  }
  // Returns "erased", or the error.
  std::string erase(const std::string& id) {
    std::promise<std::string> outcome;
    on_lane([&](Lane& lane) {
      const ShardId shard{partition_of(to_bytes(std::string_view(id)), shards_)};
      erase_entity(lane.core().ctx, lane.core().outflow, lane.find_shard(type(), shard), id,
                   [&outcome](const Result<void>& erased) {
                     outcome.set_value(erased ? "erased" : erased.error().message);
                   });
      return true;
    });
    return outcome.get_future().get();
  }
  std::string query(const std::string& id) { return ask(id, "look", "{}"); }

  void await_tick() { engine::await_tick(*lane_); }
  const TypeCounters& counters() const { return *counters_; }
  const LaneCounters& lane_counters() const { return lane_->counters(); }

 private:
  std::shared_ptr<const modules::EntityType> type_;
  std::uint32_t shards_;
  std::shared_ptr<TypeCounters> counters_ = std::make_shared<TypeCounters>();
  std::unique_ptr<Lane> lane_;
};

inline std::string sum(int of, int changes) {
  return "{\"sum\":" + std::to_string(of) + ",\"changes\":" + std::to_string(changes) + "}";
}

struct Kind {
  const char* type;
  bool takes_events;
  bool has_store;
};

class DurableTest : public testing::TestWithParam<Kind> {
 protected:
  DurableTest() {
    const auto loaded = registry_.load(tests::test_module("durable"), {}, {});
    EXPECT_TRUE(loaded.has_value()) << loaded.error().message;
  }
  std::unique_ptr<Host> start() { return std::make_unique<Host>(journal_, registry_, host()); }
  HostOptions host() {
    const Durability durability = GetParam().takes_events ? Durability::events : Durability::state;
    return {.type = GetParam().type, .policy = policy_of(durability), .states = states()};
  }
  MemoryStates* states() { return GetParam().has_store ? &states_ : nullptr; }
  static journal::LogShard shard_of(const std::string& id) {
    return {journal::type_number(GetParam().type),
            ShardId{partition_of(to_bytes(std::string_view(id)), shard_count)}};
  }

  MemoryJournal journal_;
  MemoryStates states_;
  tests::TestDirectory directory_;
  tests::LogLines log_;
  modules::Registry registry_{modules::Registry::Options{directory_ / "copies", log_.function(), "0.1.0"}};
};

}  // namespace shoal::engine::durable_test
