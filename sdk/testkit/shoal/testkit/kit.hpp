#pragma once
// Kit hosts the entities of one type in a test. It runs their turns one at a time on the calling thread, and
// its clock moves only when the test calls `advance`. Not thread-safe.
//
// It implements every call of the ABI. Outgoing messages are recorded but not delivered, so the test
// completes asks with `answer`; Pipeline delivers them. Persisted events are replayed into an entity's next
// incarnation. Rows, reminders, alarms and the timers that a host stores outlive an incarnation, but other
// timers and stashed messages do not.

#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "shoal/abi/entity.h"
#include "shoal/abi/module.h"
#include "shoal/messages.hpp"
#include "shoal/testkit/alarm_table.hpp"
#include "shoal/testkit/effects.hpp"
#include "shoal/testkit/fake_host.hpp"
#include "shoal/testkit/incarnation.hpp"
#include "shoal/testkit/misuse.hpp"
#include "shoal/testkit/module_under_test.hpp"
#include "shoal/testkit/table.hpp"
#include "shoal/testkit/turn_recorder.hpp"

namespace shoal::testkit {

// The values of a source's `time` and `late_records`.
enum class TimeFrom { none, timestamp, message };
enum class LateRecords { refuse, run };

struct KitOptions {
  Table config = {};                                   // the type's `config` table
  Table module_config = {};                            // the module's `config` table
  std::optional<std::vector<std::string>> sinks = {};  // by default, every sink exists
  Timestamp now{std::chrono::seconds{1'700'000'000}};  // 2023-11-14T22:13:20Z
  std::uint64_t seed = 1;                              // seeds ctx.random()
  const shoal_module* module = nullptr;                // default: the module linked into this program
  // The value of `types.NAME.workers`. By default, the type has no workers, and one shard.
  std::optional<std::uint32_t> workers = {};
  // Any value but `none` makes the type timed. A tell with an event time then comes from an upstream type.
  TimeFrom time = TimeFrom::none;
  LateRecords late_records = LateRecords::refuse;
  // Set it to false for `durability = "none"`. A type that cannot be durable never stores its timers.
  bool stores_timers = true;
};

// The value of a source's `id`.
enum class IdFrom { key, message };

// A Kafka record. Its key or its message has the entity id; if the type has workers, its partition is the id.
struct RecordInput {
  std::optional<std::string> key = {};
  std::optional<std::string> value = {};
  std::vector<HeaderData> headers = {};
  std::string topic = "topic";
  std::int32_t partition = 0;
  std::optional<std::int64_t> offset = {};  // default: the previous offset plus one
  std::optional<Timestamp> timestamp = {};  // default: the kit's current time
  std::optional<std::string> group = {};    // the consumer group, if any
  IdFrom id = IdFrom::key;
};

using Body = std::optional<std::string_view>;

// Identifies a topic's partition, or a type's entity. The value differs from a host's.
inline std::uint64_t origin_of(const std::string& group, const std::string& member) {
  std::uint64_t hash = 0;
  for (const char byte : group + '/' + member) hash = Random(hash + static_cast<unsigned char>(byte))();
  return hash;
}

// The state that all kits of a Pipeline share. A standalone Kit has its own.
struct SharedHost {
  SharedHost(const shoal_module* entry, Table module_config)
      : config(std::move(module_config)),
        module(entry != nullptr ? entry : shoal_module_entry(), host, config) {}

  FakeHost host;
  TableView config;
  ModuleUnderTest module;
  std::uint64_t last_ask_number = 0;
  Replicas replicas;
  std::map<std::uint64_t, std::optional<ReplyData>> replies;  // by ask number; empty while the ask is pending
};

class Kit {
 public:
  // Initializes the module and configures the named entity type. Throws Misuse if that fails, if the module
  // violates the ABI, or if a member of the type's state is missing from SHOAL_FIELDS.
  explicit Kit(std::string_view type, KitOptions options = {});
  Kit(const Kit&) = delete;
  Kit& operator=(const Kit&) = delete;

  // Shuts the module down. Aborts the program if the module leaked memory from the host's allocator.
  ~Kit();

  // Activates an entity without a message, as a host starts a worker, and returns its constructor's turn. The
  // kit never starts or restarts a worker by itself.
  // Requires: the entity is not active.
  Turn start(std::string_view id);

  // Delivers the named message as a record, a tell or an ask, activating the entity if necessary. A tell or
  // an ask with an `event_time` acts as if a record with that timestamp had led to it.
  Turn record(std::string_view message, RecordInput input);
  Turn tell(std::string_view id, std::string_view message, Body body = {},
            std::optional<Timestamp> event_time = {});
  Turn ask(std::string_view id, std::string_view message, Body body = {},
           std::optional<Timestamp> event_time = {}, std::optional<std::string> request_id = {});

  // The typed forms, in which `To` is as for Context::tell. They throw Misuse unless it is this kit's type.
  template <class To, class Sent>
  Turn tell(std::string_view id, const Sent& message) {
    return tell(id, detail::Route<To, Sent>::name, encoded<To>(message));
  }
  template <class To, class Sent>
  Asked<Turn, To, Sent> ask(std::string_view id, const Sent& message) {
    return {ask(id, detail::Route<To, Sent>::name, encoded<To>(message))};
  }

  // Alone, each of the three calls above gives a batch handler a batch of one. Those that `deliver_inputs`
  // makes, all with one message, form one batch instead, and return a turn with `waits` set. The result has
  // their real turns, in order. If the batch fails, those are the turns of the inputs when they run alone.
  std::vector<Turn> batch(const std::function<void()>& deliver_inputs);

  // The reply to an earlier Kit::ask, even if a later turn sent it; std::nullopt while it is pending.
  std::optional<ReplyData> reply_to(const Turn& ask) const;

  // Completes an ask that an entity under test sent, and returns its `on_reply` turn. For an ordered ask and
  // one with `retry_for`, see Turn::waits.
  Turn answer(const Ask& ask, std::string_view body, const Codec& codec);
  Turn refuse(const Ask& ask, Status status, std::string_view reason);

  // Repeats the entity's turn that has thrown Retry, as a host does after a back-off. If it ends this time,
  // the turns that have waited behind it follow in `caused`.
  Turn repeat(std::string_view id);

  // Advances the clock. Timers, receive timeouts, reminders and ask timeouts fire at their due times. Returns
  // the resulting turns in order.
  std::vector<Turn> advance(Milliseconds duration);
  Timestamp now() const { return Timestamp{Milliseconds{now_ns_ / 1'000'000}}; }

  // Promises that no more input has a time below `watermark`; any that does is late. Fires the alarms below
  // it, deletes the rows that have expired, and returns the alarms' turns in order. An alarm that fails is
  // tried again by the next call. Nothing else moves the watermark, and it never decreases.
  // `Timestamp::max()` ends the input.
  std::vector<Turn> advance_watermark(Timestamp watermark);
  std::optional<Timestamp> alarm(std::string_view id) const { return alarms_.find(std::string(id)); }

  // Stops an entity as a host would, and returns its `on_stop` turn.
  Turn stop(std::string_view id, StopReason reason);

  bool active(std::string_view id) const { return entities_.contains(std::string(id)); }
  std::size_t active_count() const { return entities_.size(); }
  // True if no active entity, event, row, timer, reminder or alarm is left.
  bool empty() const;

  // Returns the encoded state in the current version.
  // Requires: the entity is active.
  std::string save(std::string_view id);
  // Returns the encoded state in an older version, as for a rollback. Throws Misuse if that fails.
  std::string save_as(std::string_view id, std::uint32_t state_version);
  // Creates an entity from an encoded state, replacing any active one. After a failure, no entity is active
  // under that id.
  Status load(std::string_view id, std::uint32_t state_version, std::string_view state);
  // Simulates a module replacement: saves the entity, constructs it again, and loads the state in one-byte
  // chunks.
  Status reload(std::string_view id);
  std::uint32_t state_version() const { return type_->state_version; }
  // The oldest version that the type can write.
  std::uint32_t state_version_min() const {
    return type_->save_as != nullptr ? type_->state_version_min : type_->state_version;
  }

  // Returns the state as JSON, as `shoal entity show` displays it.
  // Requires: the entity is active.
  std::string describe(std::string_view id);

  // Returns the entity's rows in the order of their keys, each as a JSON object with the members "map", "key"
  // and "value". The entity need not be active.
  std::vector<std::string> describe_rows(std::string_view id);
  // The entity's encoded rows. To test an upgrade, assign those that another version of the module wrote.
  Rows& rows(std::string_view id) { return rows_[std::string(id)]; }

  // All events that the entity has persisted since it was last stopped.
  const std::vector<Event>& events(std::string_view id) const;
  // Appends an event to the entity's log, for example one from an older version of the module.
  void append_event(std::string_view id, Event event) {
    events_[std::string(id)].push_back(std::move(event));
  }

  // The replicas that `ctx.read` sees, as JSON by type and id: `kit.replicas()["model"]["fraud"] = "{}"`. A
  // type that is missing here is treated like one that is not in `types.NAME.reads`. All kits of a Pipeline
  // share them.
  Replicas& replicas() { return shared_->replicas; }

  std::vector<LogLine> log() const { return shared_->host.lines(); }
  // See FakeHost::metric and FakeHost::histogram.
  std::int64_t metric(std::string_view name, const std::vector<std::string>& labels = {}) const {
    return shared_->host.metric(name, labels);
  }
  Observations histogram(std::string_view name, const std::vector<std::string>& labels = {}) const {
    return shared_->host.histogram(name, labels);
  }
  // See FakeHost::not_ready_reason.
  std::optional<std::string> not_ready_reason() const { return shared_->host.not_ready_reason(); }

  const shoal_entity_type& type() const { return *type_; }

 private:
  friend class Pipeline;

  enum class DueKind { timer, stored_timer, receive_timeout, reminder, deadline };
  struct Due {
    std::int64_t at_ms;
    DueKind kind;
    std::string entity_id;
    std::string name;
    std::uint64_t ask_number = 0;
  };
  // An entity's ask that has not ended.
  struct OpenAsk {
    OpenAsk(const Ask& made, std::int64_t now_ms)
        : ask(made), deadline_ms(now_ms + (retries() ? made.retry_for : made.timeout).count()) {}

    bool retries() const { return ask.retry_for != Milliseconds::zero(); }
    // Returns true, and notes the error, if a host would repeat the ask after this reply.
    bool stays_open(const ReplyData& reply) {
      if (!retries() || (reply.status != Status::overloaded && reply.status != Status::unavailable))
        return false;
      last_error = reply.body;
      return true;
    }
    ReplyData timeout_reply() const {
      const std::string detail = last_error.empty() ? "" : "; the last error was: " + last_error;
      return {Status::deadline, SHOAL_CODEC_BYTES, "the deadline passed" + detail};
    }

    Ask ask;
    std::int64_t deadline_ms;
    std::string last_error;
  };
  struct OrderedAsk {
    Ask ask;
    std::optional<Delivery> record;
    std::optional<ReplyData> reply;
  };
  // An entity's ordered asks, and the records that wait for them. Both outlive its incarnations.
  struct AskQueue {
    bool is_full() const { return !asks.empty() && asks.size() >= asks.back().ask.parallelism; }

    std::deque<OrderedAsk> asks;
    std::deque<Delivery> records;
  };
  // A turn that may have to wait, or to be repeated.
  struct Attempt {
    shoal_phase phase;
    std::function<Turn()> run;
    Timestamp hold = Timestamp::max();  // see Delivery::hold
  };
  // Calls one of the type's ABI functions.
  using Call = std::function<shoal_status(void* slot, TurnRecorder& recorder)>;

  using BatchInputs = std::vector<std::pair<std::string, Delivery>>;  // with the ids of their entities

  Kit(std::shared_ptr<SharedHost> shared, std::string_view type, const KitOptions& options);

  template <class To, class Sent>
  std::string encoded(const Sent& message) const {
    using Route = detail::Route<To, Sent>;
    Route::check();
    require(Route::type == type_->name, "this kit does not run type " + std::string(Route::type));
    return encode(*Route::codec, message);
  }

  std::uint32_t message_index(std::string_view message) const;
  std::uint64_t next_random();
  std::int64_t now_ms() const { return now_ns_ / 1'000'000; }
  Incarnation& in_memory(std::string_view id);
  std::string last_line() const;
  Status load_in_chunks(std::string_view id, std::uint32_t state_version, std::string_view state,
                        std::size_t chunk_bytes);

  Turn in_order(const std::string& id, const Attempt& attempt);
  Turn deliver(const std::string& id, const Delivery& delivery);
  Turn receive(const std::string& id, const Delivery& delivery);
  Turn address(const RecordInput& input, std::uint32_t index) const;
  std::optional<Turn> refusal_of(const std::string& id, const Delivery& delivery);
  std::uint32_t batch_size_max(const Delivery& delivery) const {
    return type_->batch_limits == nullptr ? 0 : type_->batch_limits[delivery.message_index].size_max;
  }
  Turn gather(const std::string& id, const Delivery& delivery);
  std::vector<Turn> run_batch(const BatchInputs& inputs);
  TurnRecorder& begin(Incarnation* entity, TurnStart start, const Delivery* delivery);
  Turn run(Incarnation& entity, TurnStart start, const Call& call, const Delivery* delivery);
  std::optional<Turn> activate(const std::string& id, const Delivery* delivery);
  std::optional<Turn> construct(const std::string& id, const Delivery* delivery);
  void recover(const std::string& id, Incarnation& entity);
  TurnEnvironment environment_of(Incarnation* entity);
  Turn finish(TurnRecorder& recorder, Incarnation& entity, const Delivery* delivery);
  void commit(TurnRecorder& recorder, Incarnation& entity, const Delivery* delivery);
  void commit_replies(TurnRecorder& recorder);
  void after(Turn& turn);
  void erase(Turn& turn);
  void discard(const std::string& id);
  Turn last_turn(const std::string& id, StopReason reason);
  TurnStart start_of(shoal_phase phase, const std::string& id);
  Turn resume(const Ask& ask, const ReplyData& reply);
  Turn run_reply(const Ask& ask, const ReplyData& reply);
  Turn reply_turn(const Ask& ask, const ReplyData& reply, const std::optional<Delivery>& record);
  Turn call_on_reply(const Ask& ask, const ReplyData& reply, const Delivery* record);
  std::optional<Turn> run_ordered(const std::string& id);
  static Turn waiting_turn(shoal_phase phase, const std::string& id);
  std::optional<Due> next_due() const;
  Turn fire(const Due& due);
  void commit_schedules(const Turn& turn, PendingEffects& pending_effects, Incarnation& entity);
  void keep_stored_timers(const std::string& id, const Incarnation& ending);
  void cancel_stored_timers(const std::string& id);
  Turn call_scheduled(const Due& due, shoal_phase phase, const Schedule& schedule);
  std::optional<Turn> time_record(const std::string& id, Delivery& delivery) const;
  Turn receive_behind(const std::string& id, Delivery delivery, const Call& call);
  Turn deliver_from_upstream(const std::string& id, Delivery delivery);
  Timestamp input_watermark() const;
  bool fire_alarms(std::set<std::string>& failed, const std::function<void(Turn)>& take);
  void drop_expired_rows();
  Turn call_on_alarm(const std::string& id, Timestamp time);

  std::shared_ptr<SharedHost> shared_;
  TableView type_config_;
  std::optional<std::vector<std::string>> sinks_;
  std::optional<std::uint32_t> workers_;
  TimeFrom time_;
  LateRecords late_records_;
  Timestamp watermark_;
  std::optional<std::vector<std::string>> downstream_;  // outside a Pipeline, every type is
  AlarmTable alarms_;
  const shoal_entity_type* type_;
  bool stores_timers_;
  void* type_instance_ = nullptr;
  std::int64_t now_ns_;
  std::uint64_t random_state_;
  std::int64_t next_offset_ = 0;
  std::map<std::uint64_t, OpenAsk> asking_;  // by ask number
  std::optional<BatchInputs> gathered_;      // set during `batch`
  std::map<std::string, AskQueue> ask_queues_;
  std::map<std::string, std::vector<Attempt>> retries_;  // a turn that threw Retry, and those behind it
  std::map<std::string, std::unique_ptr<Incarnation>> entities_;
  std::map<std::string, std::vector<Event>> events_;
  std::map<std::string, Rows> rows_;
  std::map<std::string, Expiries> expiries_;
  std::map<std::pair<std::string, std::string>, Schedule> reminders_;  // keyed by entity id and name
  // Likewise for the stored timers whose incarnation has ended.
  std::map<std::pair<std::string, std::string>, Schedule> stored_timers_;
  std::string misuse_;  // the first ABI violation
  // Retained until the end, so that using a Context after its turn is reported instead of crashing.
  std::deque<std::unique_ptr<TurnRecorder>> recorders_;
  std::deque<TurnEnvironment> environments_;
};

}  // namespace shoal::testkit

// The installed CMake package compiles Kit's members once per project (testkit.cpp). That library serves only
// the default mode of libstdc++, because a test program may choose another one for itself.
#if defined(SHOAL_COMPILED_TESTKIT) && _GLIBCXX_USE_CXX11_ABI && !defined(_GLIBCXX_DEBUG)
#ifdef SHOAL_DETAIL_COMPILES_TESTKIT
#define SHOAL_DETAIL_KIT
#endif
#else
#define SHOAL_DETAIL_KIT inline
#endif

#ifdef SHOAL_DETAIL_KIT
#include "shoal/testkit/kit_batches.hpp"
#include "shoal/testkit/kit_clock.hpp"
#include "shoal/testkit/kit_state.hpp"
#include "shoal/testkit/kit_turns.hpp"
#include "shoal/testkit/kit_watermark.hpp"
#endif
