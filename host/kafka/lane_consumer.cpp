#include "host/kafka/lane_consumer.hpp"

#include <fmt/core.h>
#include <sys/eventfd.h>

#include <algorithm>
#include <limits>
#include <utility>

#include "host/kafka/broker_error.hpp"
#include "host/kafka/client_config.hpp"
#include "host/kafka/consumer_settings.hpp"
#include "host/kafka/handle_config.hpp"
#include "host/kafka/handles.hpp"
#include "host/kafka/lane_commits.hpp"
#include "host/kafka/log_bridge.hpp"
#include "host/kafka/partition_event.hpp"
#include "host/kafka/prefetch_limiter.hpp"
#include "host/kafka/read_ahead.hpp"
#include "journal/kafka/fetch_wait.hpp"
#include "journal/kafka/kafka_connections.hpp"
#include "journal/kafka/kafka_function.hpp"
#include "shoal/base/assert.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::kafka {

namespace {

using Clock = std::chrono::steady_clock;

constexpr Offset any_offset{std::numeric_limits<std::int64_t>::min()};
// After that time, librdkafka asks the leader for a replica again, and gets one that is in sync.
constexpr std::chrono::minutes leader_fetch_time{5};

}  // namespace

struct LaneConsumer::State {
  struct Client {
    ClientHandle handle;
    QueueHandle queue;  // has what belongs to no partition
  };
  struct Slot {
    std::string topic;
    Partition partition;
    QueueHandle queue;      // null while the slot is free
    Offset next;            // records below this offset have been consumed
    std::uint64_t use = 0;  // distinguishes this use of the slot from earlier ones
    // set by a misrouted or corrupt record; cleared on reassignment
    bool halted = false;
    ReadAhead ahead;
    Offset start;               // `next` when fetching started
    std::optional<Offset> end;  // the partition's end, as last seen since fetching started
    std::int32_t avoided = -1;  // the broker that had answered last before `leader_until` was set
    std::optional<Clock::time_point> leader_until;  // while it is set, `leaders` fetches the partition
    journal::FetchStall stall;
  };

  // What a slot knew when it was vacated. It carries over if the lane assigns the partition again before its
  // next poll, at an offset that the slot had reached.
  struct Vacated {
    PartitionStart reached;
    EpochCheck epochs;
  };

  State(const std::string& of_group, std::size_t prefetch_bytes)
      : commits(of_group), limiter(prefetch_bytes) {}

  Options options;
  config::Kafka kafka;
  std::string group_id;
  // Members that depend on the clients are declared after them, so that they are destroyed first.
  Client client;
  // A client without a rack, which is created when it is first needed. librdkafka cannot be told to leave a
  // replica, and keeps fetching from it for minutes after it has dropped out of the in-sync replicas.
  Client leaders;
  std::optional<std::string> group;  // the group name that records carry
  std::vector<Slot> slots;
  std::optional<Vacated> vacated;
  LentMessages lent;
  std::vector<ConsumerEvent> events;
  LaneCommits commits;
  PrefetchLimiter limiter;
  PacedFetches fetches;
  Clock::time_point stall_check_due;
  std::optional<PartitionSlot> taking;  // being polled; errors without a record belong to it
  std::uint64_t uses = 0;
  int wake_fd = -1;

  ~State() {
    lent.release();
    std::vector<PartitionSlot> occupied;
    for (std::uint32_t i = 0; i < slots.size(); ++i) {
      if (slots[i].queue) occupied.emplace_back(i);
    }
    if (!occupied.empty()) static_cast<void>(unassign(occupied));
  }

  void drain(Slot& slot) { slot.ahead.drain(slot.queue.get(), lent); }

  ReadAhead::Input input_of(PartitionSlot index) {
    Slot& slot = at(index);
    return {slot.queue.get(), slot.next, lent,
            [this, index](const rd_kafka_message_t& error) {
              partition_error(index, error);
              return !at(index).halted;
            },
            [this, index](EpochPosition position) { return validate(index, position); }};
  }

  // A seek with an epoch outdates all prefetched records at once. librdkafka then fetches nothing until the
  // leader has confirmed the position, or else reports an error.
  bool validate(PartitionSlot index, EpochPosition position) {
    Slot& slot = at(index);
    slot.end.reset();
    fetches.assigned();
    const PartitionListHandle list(rd_kafka_topic_partition_list_new(1));
    rd_kafka_topic_partition_t& entry =
        *rd_kafka_topic_partition_list_add(list.get(), slot.topic.c_str(), slot.partition.value);
    entry.offset = position.offset.value;
    static const auto set_leader_epoch =
        journal::find_kafka_function<decltype(rd_kafka_topic_partition_set_leader_epoch)>(
            "rd_kafka_topic_partition_set_leader_epoch");
    set_leader_epoch(&entry, position.epoch);
    const ErrorHandle failure{rd_kafka_seek_partitions(fetcher_of(slot), list.get(), 0)};
    if (failure || entry.err != RD_KAFKA_RESP_ERR__IN_PROGRESS)
      halt_until_reassigned(index, slot.next, "could not be fetched again");
    return !slot.halted;
  }

  void wake() const {
    if (wake_fd >= 0) static_cast<void>(eventfd_write(wake_fd, 1));
  }

  Slot& at(PartitionSlot slot) {
    SHOAL_ASSERT(slot.value < slots.size() && slots[slot.value].queue);
    return slots[slot.value];
  }

  std::optional<PartitionSlot> find(std::string_view topic, std::int32_t partition) const {
    for (std::size_t i = 0; i < slots.size(); ++i) {
      const Slot& slot = slots[i];
      if (slot.queue && slot.partition.value == partition && slot.topic == topic) {
        return PartitionSlot{static_cast<std::uint32_t>(i)};
      }
    }
    return std::nullopt;
  }

  void watch(rd_kafka_queue_t* queue) const {
    if (wake_fd < 0) return;
    const std::uint64_t one = 1;
    rd_kafka_queue_io_event_enable(queue, wake_fd, &one, sizeof(one));
  }

  Result<Client> make_consumer() {
    SHOAL_TRY(conf, make_conf(ClientKind::consumer, kafka, consumer_defaults(options),
                              consumer_fixed(kafka, group_id)));
    rd_kafka_conf_set_opaque(conf.get(), this);
    rd_kafka_conf_set_error_cb(conf.get(), &State::on_error);
    rd_kafka_conf_set_log_cb(conf.get(), [](auto* of_client, int level, auto* facility, auto* text) {
      const auto& connections = static_cast<State*>(rd_kafka_opaque(of_client))->options.connections;
      if (connections) connections->logged(level, facility, text);
      log_line(of_client, level, facility, text);
    });
    SHOAL_TRY(handle, make_client(ClientKind::consumer, kafka, std::move(conf)));
    take_whole_batches(handle.get());
    rd_kafka_poll_set_consumer(handle.get());
    QueueHandle queue(rd_kafka_queue_get_consumer(handle.get()));
    SHOAL_ASSERT(queue);
    watch(queue.get());
    return Client{std::move(handle), std::move(queue)};
  }

  rd_kafka_t* fetcher_of(const Slot& slot) const {
    return (slot.leader_until ? leaders : client).handle.get();
  }

  // Returns the partition's own queue, detached from the consumer's queue.
  static QueueHandle own_queue(rd_kafka_t* fetcher, const PartitionStart& start) {
    QueueHandle queue(rd_kafka_queue_get_partition(fetcher, start.topic.c_str(), start.partition.value));
    if (queue) rd_kafka_queue_forward(queue.get(), nullptr);
    return queue;
  }

  // Returns the partitions' queues.
  Result<std::vector<QueueHandle>> start_fetching(rd_kafka_t* fetcher,
                                                  std::span<const PartitionStart> starts) {
    fetches.assigned();
    const PartitionListHandle list(rd_kafka_topic_partition_list_new(static_cast<int>(starts.size())));
    std::vector<QueueHandle> queues;
    for (const PartitionStart& start : starts) {
      // The queue is detached before fetching can start, so that no record goes to the consumer's queue.
      if (!queues.emplace_back(own_queue(fetcher, start)))
        return error(ErrorCode::invalid_argument, "{}: librdkafka refuses the topic's name",
                     name_of(start.topic, start.partition));
      rd_kafka_topic_partition_list_add(list.get(), start.topic.c_str(), start.partition.value)->offset =
          start.offset.value;
    }
    if (const ErrorHandle failure{rd_kafka_incremental_assign(fetcher, list.get())})
      return broker_error(rd_kafka_error_code(failure.get()), "assign", rd_kafka_error_string(failure.get()));
    for (std::size_t i = 0; i < starts.size(); ++i) {
      queues[i] = own_queue(fetcher, starts[i]);  // the assignment may have replaced the earlier queue
      SHOAL_ASSERT(queues[i]);
      watch(queues[i].get());
    }
    wake();  // for records that arrived before the queues were watched
    return queues;
  }

  PartitionSlot occupy(const PartitionStart& start, QueueHandle queue) {
    auto free_slot = std::find_if(slots.begin(), slots.end(), [](const Slot& slot) { return !slot.queue; });
    if (free_slot == slots.end()) free_slot = slots.emplace(slots.end());
    free_slot->topic = start.topic;
    free_slot->partition = start.partition;
    free_slot->queue = std::move(queue);
    free_slot->start = free_slot->next = start.offset.value >= 0 ? start.offset : any_offset;
    free_slot->end.reset();
    free_slot->use = ++uses;
    free_slot->halted = false;
    free_slot->ahead = {};
    if (vacated && vacated->reached.topic == start.topic && vacated->reached.partition == start.partition &&
        start.offset.value > 0 && start.offset <= vacated->reached.offset)
      free_slot->ahead.epochs() = vacated->epochs;
    free_slot->leader_until.reset();
    free_slot->stall = {};
    const PartitionSlot index{static_cast<std::uint32_t>(free_slot - slots.begin())};
    limiter.add(index, options.joins ? std::optional(start.partition) : std::nullopt);
    return index;
  }

  // On unassignment, librdkafka queues one more operation for the partition. If the partition no longer
  // exists, only this function frees that operation, and the client would otherwise hang on destruction.
  Result<void> stop_fetching(rd_kafka_t* fetcher, std::vector<PartitionSlot> indices) {
    std::erase_if(indices, [&](PartitionSlot index) { return fetcher_of(at(index)) != fetcher; });
    if (indices.empty()) return success();
    const PartitionListHandle list(rd_kafka_topic_partition_list_new(static_cast<int>(indices.size())));
    for (const PartitionSlot index : indices) {
      const Slot& slot = at(index);
      rd_kafka_topic_partition_list_add(list.get(), slot.topic.c_str(), slot.partition.value);
    }
    if (const ErrorHandle failure{rd_kafka_incremental_unassign(fetcher, list.get())}) {
      return broker_error(rd_kafka_error_code(failure.get()), "unassign",
                          rd_kafka_error_string(failure.get()));
    }
    rd_kafka_topic_partition_list_t* assigned = nullptr;  // the reply arrives after that operation is queued
    static_cast<void>(rd_kafka_assignment(fetcher, &assigned));
    const PartitionListHandle told(assigned);
    for (const PartitionSlot index : indices) drain(at(index));
    return success();
  }

  Result<void> stop_fetching(const std::vector<PartitionSlot>& indices) {
    SHOAL_TRYV(stop_fetching(client.handle.get(), indices));
    return stop_fetching(leaders.handle.get(), indices);
  }

  Result<void> unassign(std::span<const PartitionSlot> indices) {
    std::vector<PartitionSlot> fetching(indices.begin(), indices.end());
    std::erase_if(fetching, [this](PartitionSlot index) { return limiter.is_suspended(index); });
    SHOAL_TRYV(stop_fetching(fetching));
    for (const PartitionSlot index : indices) vacate(index);
    return success();
  }

  // A partition that starts at a symbolic offset cannot be resumed, and so not suspended, before its first
  // record. Assignments fail only after a fatal error of the client.
  void limit_prefetch() {
    const auto decision =
        limiter.check(Clock::now(), [this](PartitionSlot index) -> PrefetchLimiter::Backlog {
          const Slot& slot = at(index);
          if (slot.next == any_offset) return {};
          return {slot.ahead.message_count(slot.queue.get()), !slot.end,
                  slot.ahead.payload_bytes(slot.queue.get())};
        });
    if (const auto stopped = stop_fetching(decision.suspend); !stopped)
      handle_failed(RD_KAFKA_RESP_ERR__FATAL, stopped.error().message);
    if (decision.resume) resume(at(*decision.resume));
  }

  void resume(Slot& slot) {
    const PartitionStart start{slot.topic, slot.partition, slot.next};
    drain(slot);
    slot.end.reset();
    auto queues = start_fetching(fetcher_of(slot), {&start, 1});
    if (!queues) return handle_failed(RD_KAFKA_RESP_ERR__FATAL, queues.error().message);
    slot.queue = std::move(queues.value().front());
  }

  // Moves the partition to the other client. A suspended one is moved later.
  void switch_client(PartitionSlot index, std::optional<Clock::time_point> leader_until) {
    Slot& slot = at(index);
    if (slot.next == any_offset || slot.halted || limiter.is_suspended(index)) return;
    if (const auto stopped = stop_fetching({index}); !stopped)
      return handle_failed(RD_KAFKA_RESP_ERR__FATAL, stopped.error().message);
    slot.leader_until = leader_until;
    slot.avoided = slot.ahead.broker();
    resume(slot);
  }

  void vacate(PartitionSlot index) {
    Slot& slot = at(index);
    drain(slot);
    vacated = {{slot.topic, slot.partition, slot.ahead.epochs().reached(slot.next)}, slot.ahead.epochs()};
    slot.queue.reset();
    limiter.remove(index);
    std::erase_if(events, [index](const ConsumerEvent& event) {
      return event.kind != ConsumerEvent::Kind::unreachable && event.kind != ConsumerEvent::Kind::failed &&
             event.slot == index;
    });
  }

  void report(PartitionSlot index, ConsumerEvent event) {
    Slot& slot = slots[index.value];
    if (slot.halted) return;
    event.slot = index;
    // librdkafka would skip the corrupt batch.
    slot.halted = event.kind == ConsumerEvent::Kind::damaged || event.kind == ConsumerEvent::Kind::misrouted;
    events.push_back(std::move(event));
    wake();  // take() may have found it after the lane's poll()
  }

  // Only a truncation is reported with an offset that the lane has passed.
  void partition_error(PartitionSlot index, rd_kafka_resp_err_t code, std::string_view detail,
                       Offset offset) {
    Slot& slot = slots[index.value];
    report(index, partition_event(name_of(slot.topic, slot.partition), code, detail,
                                  std::max(offset, slot.ahead.epochs().reached(slot.next))));
  }

  void halt_until_reassigned(PartitionSlot index, Offset offset, std::string_view why) {
    const Slot& slot = slots[index.value];
    ConsumerEvent event;
    event.kind = ConsumerEvent::Kind::misrouted;
    event.offset = offset;
    event.message = fmt::format("{}: offset {} {}; the partition will be reassigned",
                                name_of(slot.topic, slot.partition), offset.value, why);
    report(index, std::move(event));
  }

  void partition_error(PartitionSlot index, const rd_kafka_message_t& message) {
    if (message.err == RD_KAFKA_RESP_ERR__PARTITION_EOF) return end_reached(index, Offset{message.offset});
    const Slot& slot = slots[index.value];
    const std::string_view detail = rd_kafka_message_errstr(&message);
    if (is_truncation(message))
      return report(index, truncation_event(name_of(slot.topic, slot.partition), detail));
    partition_error(index, message.err, detail, Offset{message.offset});
  }

  // Reports the end of the log only if it lies beyond the last record. Otherwise the records already imply
  // it.
  void end_reached(PartitionSlot index, Offset end) {
    Slot& slot = slots[index.value];
    slot.end = end;
    if (end <= slot.next) return;
    slot.ahead.epochs().end_reached(slot.next, end);
    ConsumerEvent event;
    event.kind = ConsumerEvent::Kind::end_reached;
    event.slot = index;
    event.offset = end;
    events.push_back(std::move(event));
    wake();  // as above
  }

  // Handles a message that arrived on the consumer's queue instead of a partition's queue.
  void surfaced(const rd_kafka_message_t& message) {
    const auto index =
        message.rkt == nullptr ? std::nullopt : find(rd_kafka_topic_name(message.rkt), message.partition);
    if (message.err != RD_KAFKA_RESP_ERR_NO_ERROR) {
      if (index) {
        partition_error(*index, message);
      } else {
        handle_failed(message.err, rd_kafka_message_errstr(&message));
      }
      return;
    }
    if (!index) return;  // the partition is unassigned
    halt_until_reassigned(*index, Offset{message.offset}, "was delivered outside of the partition's queue");
  }

  void handle_failed(rd_kafka_resp_err_t code, std::string_view detail) {
    events.push_back(client_event(rd_kafka_name(client.handle.get()), code, detail));
  }

  void commit(std::span<const CommitPosition> positions, const std::string& note) {
    std::vector<SlotCommit> wanted;
    wanted.reserve(positions.size());
    for (const CommitPosition& position : positions) {
      const Slot& slot = at(position.slot);
      wanted.push_back({position.slot, slot.use, slot.topic, slot.partition, position.next});
    }
    const PartitionListHandle list = commits.begin(std::move(wanted), note);
    const auto started =
        rd_kafka_commit_queue(client.handle.get(), list.get(), client.queue.get(), &State::on_commit, this);
    if (started == RD_KAFKA_RESP_ERR_NO_ERROR) return;
    committed(started, nullptr);
    wake();
  }

  void committed(rd_kafka_resp_err_t code, const rd_kafka_topic_partition_list_t* offsets) {
    auto ended = commits.end(code, offsets, [this](const SlotCommit& commit) {
      const Slot& slot = slots[commit.slot.value];
      return slot.queue && slot.use == commit.use;
    });
    std::move(ended.begin(), ended.end(), std::back_inserter(events));
    if (!commits.is_note_refused()) return;
    options.commit_note.clear();
    options.last_commit_note.clear();
  }

  // Serves the consumer's queue until it is empty; waits at most `timeout` for the first entry.
  void serve(const Client& served, std::chrono::milliseconds timeout) {
    int wait_ms = static_cast<int>(timeout.count());
    while (const MessageHandle message{rd_kafka_consumer_poll(served.handle.get(), wait_ms)}) {
      surfaced(*message);
      wait_ms = 0;
    }
  }

  static void on_error(rd_kafka_t* client, int code, const char* reason, void* opaque);
  static void on_commit(rd_kafka_t* client, rd_kafka_resp_err_t code,
                        rd_kafka_topic_partition_list_t* offsets, void* opaque);
};

// Called on the lane, inside serve() and take(). An error that concerns no partition becomes an event only if
// it affects the whole client, not just one broker.
void LaneConsumer::State::on_error(rd_kafka_t* client, int code, const char* reason, void* opaque) {
  const auto known = static_cast<rd_kafka_resp_err_t>(code);
  auto* state = static_cast<State*>(opaque);
  if (state->taking) {
    state->partition_error(*state->taking, known, reason, any_offset);
    return;
  }
  if (state->options.connections) state->options.connections->failed(known, reason);
  if (known == RD_KAFKA_RESP_ERR__TRANSPORT || known == RD_KAFKA_RESP_ERR__TIMED_OUT) return;
  if (known == RD_KAFKA_RESP_ERR__FATAL) {
    char text[512] = "";
    const auto fatal = rd_kafka_fatal_error(client, text, sizeof(text));
    state->handle_failed(fatal, text);
    return;
  }
  state->handle_failed(known, reason);
}

void LaneConsumer::State::on_commit(rd_kafka_t*, rd_kafka_resp_err_t code,
                                    rd_kafka_topic_partition_list_t* offsets, void* opaque) {
  static_cast<State*>(opaque)->committed(code, offsets);
}

LaneConsumer::LaneConsumer(std::unique_ptr<State> state) : state_(std::move(state)) {}
LaneConsumer::~LaneConsumer() = default;

Result<std::unique_ptr<LaneConsumer>> LaneConsumer::create(const config::Kafka& kafka,
                                                           const std::string& group, const Options& options) {
  auto state = std::make_unique<State>(group, options.prefetch_bytes_max);
  state->wake_fd = options.wake_fd;
  state->options = options;
  if (options.names_group) state->group = group;
  state->kafka = kafka;
  state->group_id = group;
  SHOAL_TRY(client, state->make_consumer());
  state->client = std::move(client);
  state->fetches.start(state->client.handle.get(), kafka, options);
  return std::unique_ptr<LaneConsumer>(new LaneConsumer(std::move(state)));
}

Result<std::vector<PartitionSlot>> LaneConsumer::assign(std::span<const PartitionStart> starts) {
  std::vector<PartitionSlot> result;
  if (starts.empty()) return result;
  for (const PartitionStart& start : starts) {
    const std::string name = name_of(start.topic, start.partition);
    if (state_->find(start.topic, start.partition.value)) {
      return error(ErrorCode::invalid_argument, "{} is already assigned", name);
    }
    if (start.offset.value < offset_earliest.value || start.partition.value < 0) {
      return error(ErrorCode::invalid_argument, "{}: offset {} is invalid", name, start.offset.value);
    }
  }
  SHOAL_TRY(queues, state_->start_fetching(state_->client.handle.get(), starts));
  for (std::size_t i = 0; i < starts.size(); ++i)
    result.push_back(state_->occupy(starts[i], std::move(queues[i])));
  return result;
}

Result<void> LaneConsumer::unassign(std::span<const PartitionSlot> slots) {
  return slots.empty() ? success() : state_->unassign(slots);
}

std::size_t LaneConsumer::take(PartitionSlot index, std::span<shoal_record> records) {
  State::Slot& slot = state_->at(index);
  std::size_t filled = 0;
  if (!slot.halted && !is_suspended(index)) {
    state_->taking = index;
    filled = slot.ahead.take(state_->input_of(index), state_->group ? to_bytes(*state_->group) : null_bytes,
                             records);
    state_->taking.reset();
  }
  state_->limiter.taken(index, records.first(filled));
  state_->fetches.taken(index, records.first(filled), slot.ahead.take_opened_count());
  return filled;
}

Preview LaneConsumer::peek(PartitionSlot index) {
  State::Slot& slot = state_->at(index);
  std::span<const std::int64_t> timestamps_ms;
  if (!slot.halted && !is_suspended(index)) {
    state_->taking = index;
    timestamps_ms = slot.ahead.peek(state_->input_of(index));
    state_->taking.reset();
  }
  if (timestamps_ms.empty()) state_->limiter.taken(index, {});
  if (slot.halted || is_suspended(index)) return {};
  if (!timestamps_ms.empty()) return {timestamps_ms};
  // librdkafka reports the end only after another fetch, which waits at the broker. The high watermark is
  // known sooner, but before the first record it may date from an earlier assignment.
  const auto is_at_end = [&slot] { return slot.end && *slot.end >= slot.next; };
  if (!is_at_end() && slot.next > slot.start && high_watermark(index) == slot.next.value)
    slot.end = slot.next;
  return {.is_at_end = is_at_end(), .has_unreadable = is_at_end() && high_watermark(index) > slot.end->value};
}

bool LaneConsumer::is_suspended(PartitionSlot index) const { return state_->limiter.is_suspended(index); }

void LaneConsumer::fetch_from_leader(PartitionSlot index) {
  if (state_->kafka.client.erase(rack_key) > 0) {
    auto made = state_->make_consumer();
    if (!made) return state_->handle_failed(RD_KAFKA_RESP_ERR__FAIL, made.error().message);
    state_->leaders = std::move(made).value();
  }
  if (state_->leaders.handle && !state_->at(index).leader_until)
    state_->switch_client(index, Clock::now() + leader_fetch_time);
}

std::int32_t LaneConsumer::avoided_replica(PartitionSlot index) const {
  const State::Slot& slot = state_->at(index);
  return slot.leader_until && slot.ahead.broker() != slot.avoided ? slot.avoided : -1;
}

void LaneConsumer::release() { state_->lent.release(); }

bool LaneConsumer::limit_prefetch() {
  state_->limit_prefetch();
  return state_->limiter.has_waiting();
}

void LaneConsumer::set_beat(std::chrono::milliseconds beat) { state_->fetches.set_beat(beat); }

CommitStart LaneConsumer::commit(std::span<const CommitPosition> positions) {
  if (state_->commits.in_flight()) return CommitStart::busy;
  if (!positions.empty()) state_->commit(positions, state_->options.commit_note);
  return CommitStart::started;
}

Result<void> LaneConsumer::commit_now(std::span<const CommitPosition> positions,
                                      std::chrono::milliseconds timeout) {
  if (positions.empty()) return success();
  const auto deadline = Clock::now() + timeout;
  const auto wait_for_result = [this, deadline] {
    while (state_->commits.in_flight()) {
      const auto left = std::chrono::duration_cast<std::chrono::milliseconds>(deadline - Clock::now());
      if (left.count() <= 0) return false;
      state_->serve(state_->client, std::min(left, std::chrono::milliseconds(100)));
    }
    return true;
  };
  const Error late = error(
      ErrorCode::deadline,
      "offset commit: the group coordinator did not respond within {} ms; check that the brokers are running",
      timeout.count());
  if (!wait_for_result()) return late;
  do {
    state_->commit(positions, state_->options.last_commit_note);
    if (!wait_for_result()) return late;
  } while (state_->commits.is_note_refused());
  if (const auto& failed = state_->commits.error()) return error(ErrorCode::unavailable, failed->message);
  return success();
}

void LaneConsumer::check_stalls() {
  using enum journal::FetchStall::State;
  const auto now = Clock::now();
  if (now < state_->stall_check_due) return;
  state_->stall_check_due = now + journal::fetch_stall_time / 2;
  bool is_stalled = false;
  for (PartitionSlot index{0}; index.value < state_->slots.size(); ++index.value) {
    State::Slot& slot = state_->slots[index.value];
    if (!slot.queue || slot.halted || is_suspended(index)) continue;
    const bool is_behind = slot.end < slot.next && high_watermark(index) > slot.next.value;
    const auto state = !is_behind                                       ? at_end
                       : slot.ahead.message_count(slot.queue.get()) > 0 ? supplied
                                                                        : starved;
    if (slot.stall.check(state, slot.next, now)) is_stalled = true;
  }
  state_->fetches.set_stalled(is_stalled);
}

void LaneConsumer::poll(std::vector<ConsumerEvent>& events) {
  state_->serve(state_->client, std::chrono::milliseconds(0));
  if (state_->leaders.handle) {
    state_->serve(state_->leaders, std::chrono::milliseconds(0));
    for (PartitionSlot index{0}; index.value < state_->slots.size(); ++index.value) {
      const State::Slot& slot = state_->slots[index.value];
      if (slot.queue && slot.leader_until && *slot.leader_until <= Clock::now())
        state_->switch_client(index, std::nullopt);
    }
  }
  check_stalls();
  state_->fetches.update();
  state_->vacated.reset();
  for (const ConsumerEvent& event : state_->events) {
    if (event.kind != ConsumerEvent::Kind::offset_out_of_range) continue;
    State::Slot& slot = state_->at(event.slot);
    slot.ahead.epochs().failure_reported(event.offset, slot.next);
  }
  std::move(state_->events.begin(), state_->events.end(), std::back_inserter(events));
  state_->events.clear();
}

std::optional<std::int64_t> LaneConsumer::high_watermark(PartitionSlot index) const {
  const State::Slot& slot = state_->at(index);
  std::int64_t low = RD_KAFKA_OFFSET_INVALID;
  std::int64_t high = RD_KAFKA_OFFSET_INVALID;
  if (rd_kafka_get_watermark_offsets(state_->fetcher_of(slot), slot.topic.c_str(), slot.partition.value, &low,
                                     &high) != RD_KAFKA_RESP_ERR_NO_ERROR ||
      high < 0) {
    return std::nullopt;
  }
  return high;
}

}  // namespace shoal::kafka
