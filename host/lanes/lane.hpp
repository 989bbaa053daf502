#pragma once
// Lane: one worker thread with everything it owns: shards, their entities, its Kafka handles. The walk of a
// record is `run_batch` in lane.cpp: take, turn, release outputs, ledger, commit.
//
// Threads: members tagged [lane] run on the lane's thread only, the others on any. Owned by the composition
// root, which joins it before the producer, the types and the counters' readers go. Nothing on the hot path
// allocates, locks or waits; the lane sleeps in one place, in the inbox.

#include <atomic>
#include <cstdint>
#include <ctime>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "host/config/config.hpp"
#include "host/kafka/record_sender.hpp"
#include "host/lanes/ask_table.hpp"
#include "host/lanes/dead_letters.hpp"
#include "host/lanes/durable/held_outputs.hpp"
#include "host/lanes/durable/log_reads.hpp"
#include "host/lanes/durable/origins.hpp"
#include "host/lanes/entities/returned_turns.hpp"
#include "host/lanes/entities/shard.hpp"
#include "host/lanes/entities/shedding.hpp"
#include "host/lanes/messages/inbox.hpp"
#include "host/lanes/messages/lane_clock.hpp"
#include "host/lanes/messages/mail.hpp"
#include "host/lanes/messages/message.hpp"
#include "host/lanes/messages/output_tag.hpp"
#include "host/lanes/post_office.hpp"
#include "host/lanes/room.hpp"
#include "host/lanes/shard_table.hpp"
#include "host/lanes/source_reader.hpp"
#include "host/lanes/telemetry/counters.hpp"
#include "host/lanes/telemetry/dead_letter_log.hpp"
#include "host/lanes/turns/catalogue.hpp"
#include "host/lanes/turns/durable_turn.hpp"
#include "host/lanes/turns/turn.hpp"
#include "journal/lane_log.hpp"
#include "journal/lane_store.hpp"
#include "journal/record_codec.hpp"

namespace shoal::lanes {

inline constexpr std::size_t outputs_max = 256;
inline constexpr std::uint64_t in_flight_records_max = 50'000'000;
// Outputs and messages go out in the middle of a batch when so much has gathered.
inline constexpr std::size_t release_bytes = 1024 * 1024;

// A sink or a dead-letter topic. The sinks come first, in the order of Lane::Options::sinks.
struct Output {
  std::string topic;
  kafka::SinkTopic handle;
};

// An entity type as every lane has it.
struct TypePlan {
  TypeIndex index;
  std::shared_ptr<Placement> placement;  // which all lanes share
  std::shared_ptr<const modules::EntityType> type;
  TypePolicy policy;
  std::shared_ptr<TypeCounters> counters{};  // of this lane; null: nobody looks at them
  // How many entities may be active in all shards of the host, 0: any number. It may change at any time.
  // Null: what the policy says counts.
  std::shared_ptr<const std::atomic<std::uint32_t>> active_max{};
  std::shared_ptr<BlockingPool> pool{};  // of a type that blocks, and of no other
};

struct Heading;

// What a lane has left of a shard: the sources that fed it, with its partitions where their reading goes on.
struct ClosedShard {
  std::vector<SourcePlan> sources;
};
using OnShardClosed = std::function<void(ClosedShard)>;

// What a shard that closes waits for. In this order; each step may take its time.
enum class CloseStep : std::uint8_t {
  finish,  // the records it took, within the caller's limit
  commit,  // the group's offsets of its partitions, which are given back then
  stop,    // its entities, each with its last turn
  count,   // what these left: it counts, and has been sent
  log,     // its log closes
  store,   // so does what the state store has of it
  asks,    // those of its entities are forgotten
  gone,
};

// Makes the consumer with which a lane reads a source.
using MakeReader = std::function<Result<std::unique_ptr<kafka::PartitionReader>>(const SourcePlan& plan)>;

// The steps of a lane's life. The last ones have an order, and each may take its time.
enum class LaneStep : std::uint8_t { runs, commits, last_turns, outputs, handles, ended };

// Names what a lane that is told to end waits for in that step.
std::string_view text_of(LaneStep step);

class Lane final : private journal::LogListener, private journal::StoreListener {
 public:
  struct Options {
    LaneIndex index;
    std::uint32_t lane_count = 1;
    std::chrono::microseconds spin{0};        // looks for work this long before it sleeps
    SinkNames sinks;                          // names modules emit to
    std::vector<Output> outputs;              // sinks, then dead-letter topics
    kafka::RecordSender* producer = nullptr;  // null without Kafka
    config::Kafka kafka;
    MakeReader make_reader;  // empty: a LaneConsumer of `kafka`
    std::size_t record_bytes_max = 1'000'000;
    std::uint64_t random_seed = 0;
    std::uint64_t host_number = 0;               // random, of this start of the host
    std::chrono::milliseconds tell_hold{1'000};  // messages to a full lane wait this long
    OnTrouble on_trouble;
    DeadLetterLog* dead_letters = nullptr;   // for people to look at; null: nobody does
    std::chrono::milliseconds lease{2'000};  // a durable shard answers so long without writing
    std::size_t checkpoint_bytes = checkpoint_bytes_default;
    LaneClock clock;
    TellTimes tell_times;
  };

  explicit Lane(Options options);
  // Requires: `join` was called, if `start` was, and then that of the pools of its types.
  ~Lane() override;
  Lane(const Lane&) = delete;
  Lane& operator=(const Lane&) = delete;

  // All lanes of the host, by number. Requires: called before `start`; they outlive each other's threads.
  void connect(const std::vector<Lane*>& lanes);
  // Wakes it; may outlive everything but the lane.
  std::function<void()> waker() {
    return [this] { inbox_.put(std::span<const kafka::DeliveryReport>{}); };
  }
  // The logs of its durable shards, which wake it. Requires: called before `start`, if any type is durable.
  void use_log(std::unique_ptr<journal::LaneLog> log) {
    log_ = std::move(log);
    share_ask_room();
  }
  // Where states of entities that are not active go; it wakes the lane. Without it they stay in memory, and
  // so they do, up to `unwritten_bytes_max`, where it cannot be written. Requires: called before `start` and
  // before any type is opened.
  void use_store(std::unique_ptr<journal::LaneStore> store, std::size_t unwritten_bytes_max = 0) {
    store_ = std::move(store);
    surroundings_.store = store_.get();
    unwritten_bytes_max_ = unwritten_bytes_max;
  }
  void start();
  // Does what the lane's thread does, once: a round, with what is due by the clock, or a sleep where the
  // last round found nothing to do; at the end the last acts. False: the lane has ended. The caller's
  // thread is the lane's. Requires: connected, and `start` was not called. [lane]
  bool run_once();

  // Stops intake, finishes what was taken, waits for acknowledgements, commits, gives every entity its last
  // turn and ends the thread.
  void drain();
  void join();
  LaneStep step() const { return step_.load(std::memory_order_acquire); }
  bool ended() const { return step() == LaneStep::ended; }

  // False where the inbox is full: the parcel is left with the caller.
  bool put(std::unique_ptr<Parcel>& parcel) { return inbox_.put(parcel); }
  void put(Task task) { inbox_.put(std::move(task)); }
  void put(std::span<const kafka::DeliveryReport> reports) { inbox_.put(reports); }

  const LaneCounters& counters() const { return counters_; }
  // Of the messages and replies that wait in its inbox.
  std::size_t inbox_bytes() const { return inbox_.bytes(); }
  // Processor time of its thread, where it spins, too; 0 once it has ended. Requires: between `start` and
  // `join`.
  double cpu_seconds() const;
  // The turn it is inside of.
  const TurnWatch& turn_watch() const { return surroundings_.turn_watch; }

  // How long it looks for work before it sleeps, from now on. [lane]
  void set_spin(std::chrono::microseconds spin) { options_.spin = spin; }

  // Makes this lane's shards of a type. Requires: not opened before. [lane]
  void open_type(TypePlan plan);
  // Makes a shard of an open type. Requires: its placement says this lane, and it is not here. [lane]
  void open_shard(TypeIndex type, ShardId shard);
  // Closes a shard while the lane works: no more records are taken of its partitions, what was taken may
  // finish within `limit`, then its entities end and its partitions are given back. Records that did not
  // finish are read again by whoever has the shard next. Messages for entities that have ended are refused;
  // reliable tells come again. `done` is called when nothing of the shard is left here. Requires: it is here,
  // and does not close. [lane]
  void close_shard(TypeIndex type, ShardId shard, std::chrono::milliseconds limit, OnShardClosed done);
  // Begins to read a source, or more partitions of one that is read. Requires: its type is open. [lane]
  Result<void> open_source(SourcePlan plan);
  // Takes no more of its records, and does again. [lane]
  void hold_source(SourceIndex source);
  void resume_source(SourceIndex source);
  // The memory of a type's entities across their lives, on this lane; null where the type is not open.
  // [lane]
  TypeMemory* find_memory(TypeIndex type);
  // Does something with a source that is read here; nothing where it is not. [lane]
  void with_source(SourceIndex source, const std::function<void(SourceReader&)>& act);
  // Counts the entities that may leave memory for want of it; passivates some of them. Bounded steps, one a
  // tick. [lane]
  void count_sheddable(std::uint32_t now_tick, Shedding::Counted done);
  void shed(const ShedOrder& order, Shedding::Shed done);
  // Null where the type is not open here or the shard is another lane's. [lane]
  Shard* find_shard(TypeIndex type, ShardId shard) const { return shards_.find(type, shard); }
  // The state of an active entity as one JSON value; of a durable one once it counts. not_found: it is not
  // active. unavailable: its shard does not have its log. overloaded: too much waits to be seen. [lane]
  void describe_entity(TypeIndex type, ShardId number, std::string_view id, OnDescribed done);
  // Reads what the log of a shard says of an entity; all of it counts. unavailable: the shard does not have
  // its log. overloaded: too many are being read. [lane]
  void read_history(TypeIndex type, ShardId number, journal::EntityRecords::Wanted wanted,
                    const LogReads::Done& done);
  // Says all of the shard anew, if it is open here, since its log has lost something. [lane]
  void make_checkpoint(const journal::LogShard& shard);
  // Calls `visit(Shard&)` for each shard of the type on this lane. [lane]
  void for_each_shard(TypeIndex type, const std::function<void(Shard&)>& visit);

 private:
  struct Type {
    TypePlan plan;
    std::unique_ptr<TypeMemory> memory;
    std::unique_ptr<BlockingPort> blocking;  // of a type that blocks
    std::uint32_t active_max_applied = 0;
    std::uint32_t starts_a_second = 0;  // of remembered entities, on all lanes; 0: none is
    std::uint64_t start_credit = 0;     // what this lane may still start, in parts of a tick's share
  };
  struct ClosingShard {
    Shard* shard;
    CloseStep step;
    std::int64_t until_ns;  // the step waits no longer
    std::size_t next_ask;   // the slot to be looked at
    OnShardClosed done;
    ClosedShard closed;
  };
  // The batch being run; it outlives a pause for want of room in the producer.
  struct Running {
    SourceReader* reader;
    LanePartition* partition;
    std::span<shoal_record> records;
    std::size_t next;
    std::int64_t taken_ns;
    bool has_crashing;  // its partition has records that crash the process
  };

  // Turns that share one look at the clock; what they have sent leaves when it ends.
  class TurnBatch {
   public:
    explicit TurnBatch(Lane& lane) : lane_(lane) { lane.begin_turns(lane.steady_ns()); }
    ~TurnBatch() { lane_.release(); }
    TurnBatch(const TurnBatch&) = delete;
    TurnBatch& operator=(const TurnBatch&) = delete;

   private:
    Lane& lane_;
  };

  Result<std::unique_ptr<kafka::PartitionReader>> make_consumer(const SourcePlan& plan);
  Result<SourceReader*> reader_of(SourcePlan plan);
  std::int64_t steady_ns() const { return options_.clock.steady_ns(); }
  void wait(std::chrono::milliseconds timeout, WakeFor wake_for);
  // The turns that follow share one look at the clock.
  void begin_turns(std::int64_t now_ns);
  bool work();
  bool run_batches();
  bool take_batch();
  void begin_batch(SourceReader& reader, const SourceReader::Batch& batch);
  bool run_batch();
  bool nobody_waits() const;
  void run_record(LanePartition& partition, const shoal_record& record, const Heading& heading);
  void stop_before(const shoal_record& record);
  void set_source(const LanePartition& partition);
  std::uint32_t add_dead_letter(SourceReader& reader, LanePartition& partition, const shoal_record& record,
                                std::uint64_t tag, DeadLetterReason reason);
  void release();
  bool release_outputs(Outbox& outbox);
  // So much has been sent that it leaves before the next turn.
  bool must_release() const {
    return outbox_.bytes() >= release_bytes || mail_.bytes() >= release_bytes ||
           (log_ != nullptr && held_.open().outputs.bytes() >= release_bytes);
  }
  bool log_is_full() const;
  Room room() const;
  std::unique_ptr<ShardJournal> make_journal(const TypePlan& plan, ShardId shard);
  void claim(Shard& shard);
  bool run_journal();
  void claimed(const journal::Claimed& outcome) override;
  void claim_refused(const journal::ClaimRefused& outcome) override;
  void counted(const journal::Counted& outcome) override;
  void failed(const journal::Failed& outcome) override;
  void read_chunk(const journal::ReadChunk& chunk) override;
  void read_end(const journal::ReadEnd& outcome) override;
  void shard_closed(journal::LogShard shard) override;
  void disk_full(const std::string& message) override;
  void disk_has_room() override;
  void store_opened(const journal::StoreOpened& outcome) override;
  void states_written(const journal::StatesWritten& outcome) override;
  void states_read(const journal::StatesRead& outcome) override;
  void states_walked(const journal::StatesWalked& outcome) override;
  void store_closed(const journal::StoreClosed& outcome) override;
  void store_failed(const journal::StoreFailed& outcome) override;
  void store_stuck(const std::string& message) override;
  void store_goes_on() override;
  Shard* shard_in_store(const journal::StoreShard& of) const;
  bool store_is_full() const;
  void write_states();
  void give_chunks_back();
  std::size_t partitions_of(const Shard& shard) const;
  void open(Shard& shard);
  void align(const Shard& shard);
  bool has_lost_log(const Shard& shard);
  void align(SourceReader& reader, LanePartition& partition);
  static bool is_replayed(const LanePartition& partition, Offset offset);
  void for_each_partition(const Shard& shard,
                          const std::function<void(SourceReader&, LanePartition&)>& visit) const;
  bool run_closing();
  bool is_over(ClosingShard& closing);
  bool has_finished(const Shard& shard) const;
  bool has_committed(const Shard& shard) const;
  ClosedShard give_partitions_back(const Shard& shard);
  void stop_batch_of(const Shard& shard);
  bool stop_some(Shard& shard, std::int64_t until_ns);
  bool has_closed_log(Shard& shard, std::int64_t now_ns);
  void remove(Shard& shard);
  void run_unopened(Shard& shard, const Envelope& message);
  void take_up_waiting(Shard& shard);
  void refuse_waiting();
  void commit_batch();
  void checkpoint();
  void want_checkpoint();
  void run_reminders();
  void show_reminders() const;
  void start_remembered();
  void start_remembered(Type& type);
  std::int64_t log_delay_ns();
  bool release_counted();
  bool resend(std::int64_t now_ns);
  bool renew(HeldOutputs::Part& part, std::int64_t now_ns);
  void finish(const HeldOutputs::Records& records);
  void reply_lost(const ReplyAddress& address);
  enum class After : std::uint8_t { nothing, claim };
  void revoke(Shard& shard, After after);
  void recreate(Shard& shard);
  void forget(Shard& shard);
  void throw_away(Shard& shard);
  void show_closed(const Shard& shard, std::int64_t change);
  void close_logs();
  bool acknowledge_reports();
  void acknowledge(kafka::DeliveryReport& report);
  void output_ended(const Origin& origin, std::uint64_t tag);
  void not_sent(const kafka::DeliveryReport& report);
  void keep_letter(std::uint64_t tag, kafka::RecordCopy letter, std::string_view reason, bool too_large);
  void letter_taken(std::uint64_t tag);
  void send_refused();
  std::string describe_refused(const Shard& shard) const;
  void send_letters();
  bool run_messages();
  bool next_parcel();
  void run_parcel();
  void run_envelope(Envelope& envelope, const Heading& heading);
  void run_message(Envelope& message, const Heading& heading);
  void run_accepted(Shard& shard, Envelope& message);
  void run_reply(const Envelope& reply);
  void run_tell(Shard& shard, const Envelope& message, Entity* guess);
  void settle_tell(Shard& shard, const Envelope& message, const TurnResult& result);
  void acknowledge_later(Shard& shard);
  void acknowledge_tells();
  void run_acknowledgement(const Envelope& acknowledgement);
  void send_tells_again();
  void send_again(Shard& shard);
  static bool cannot_send(const Shard& shard, TellWindows::Window& window, const StoredTell& tell);
  void answer(const Ask& ask, const shoal_reply& reply, bool from_host);
  bool run_ready();
  void run_retained(Shard& shard, const EntityRef& ready, const Retained& retained);
  bool is_given_back(const Retained& retained) const;
  bool refuse_late(const Envelope& message);
  void finish_retained_record(const Retained& retained, const TurnResult& result);
  void settle(const Envelope& message, const TurnResult& result);
  void settle_own(const Shard& shard, const TurnResult& result);
  void open_port(Type& opened, std::shared_ptr<BlockingPool> pool);
  bool run_blocking();
  bool exchange_turns();
  bool take_turns_back();
  bool send_turns(BlockingPort& port);
  void send_next(const EntityRef& ready);
  void send_retained(Shard& shard, const EntityRef& ready, Retained& retained);
  void complete(std::unique_ptr<BlockingTurn> done);
  void stop_blocking();
  bool blocking_idle() const;
  bool run_timers();
  void passivate_idle();
  std::vector<Shard*> sheddable_shards() const;
  void apply_limits();
  bool evict();
  void expire_ask(std::uint32_t slot, TimerId deadline);
  ReplyAddress open_ask(Ask ask, std::int64_t deadline_ns);
  void refuse(const Envelope& message, DeadLetterReason reason, std::string_view text);
  void drop(Mail& mail, const Envelope& message, DeadLetterReason reason, std::string_view text);
  std::optional<DeadLetterEntry::Sender> sender_of(const Envelope& message);
  void reply_to(Mail& mail, const ReplyAddress& address, shoal_status status, std::string_view text);
  void give_receipt(const ReplyAddress& sender);
  void deliver(Mail& mail);
  std::size_t ask_room() const;
  void share_ask_room();
  void release_mail();
  bool run_tasks();
  void tick();
  void show_waiting();
  void sleep();
  void end();
  void enter(LaneStep step) { step_.store(step, std::memory_order_release); }
  void turn_away();
  bool drained() const;
  const Origin& origin_of(std::uint64_t tag) const { return origins_[origin_number_of(tag)]; }

  Options options_;
  SinkNames output_names_;
  LaneCounters counters_;
  Inbox inbox_;
  ReturnedTurns returned_turns_{inbox_};
  AskTable asks_;
  Catalogue catalogue_;
  ShardSurroundings surroundings_;
  Outbox& outbox_ = surroundings_.outputs.records;
  Mail& mail_ = surroundings_.outputs.mail;
  std::optional<PostOffice> post_office_;
  std::unique_ptr<Parcel> parcel_;  // being run
  std::size_t parcel_at_ = 0;       // next envelope in it
  Turn turn_;
  std::vector<Type> types_;
  ShardTable shards_{surroundings_.lists};
  std::uint64_t shards_opened_ = 0;
  std::vector<ClosingShard> closing_;
  Shedding shedding_;
  bool has_blocking_ = false;  // one of them blocks
  std::vector<std::unique_ptr<SourceReader>> readers_;
  Origins origins_;
  std::size_t next_reader_ = 0;
  std::optional<Running> running_;
  std::vector<std::uint64_t> hashes_;
  std::vector<kafka::DeliveryReport> reports_;  // being looked at
  RefusedEmits letters_;                        // dead letters of partitions, by the tags they had first
  bool held_by_producer_ = false;
  bool was_idle_ = false;
  // Of the durable shards.
  HeldOutputs held_;
  std::int64_t polled_ns_ = 0;  // when the log was asked last
  DurableTurn durable_turn_;
  std::unique_ptr<journal::LaneLog> log_;
  std::unique_ptr<journal::LaneStore> store_;  // may be null
  std::size_t unwritten_bytes_max_ = 0;
  bool is_store_behind_ = false;            // it could not be written, and has not caught up yet
  std::vector<journal::ReadChunk> chunks_;  // that go back when the store has room
  journal::RecordDecoder decoder_;
  LogReads log_reads_;
  std::deque<std::unique_ptr<Parcel>> opened_;  // messages that have waited for their shards to open
  Outbox resent_;                  // of the shards that send again, what the producer has not taken
  std::size_t tells_holding_ = 0;  // windows that are half full
  DeadLetters dead_letters_;
  Clock::time_point tick_due_{};
  std::int64_t wall_clock_ahead_ns_;  // of the steady one, as it was at the last tick
  Clock::time_point rotate_due_{};
  std::atomic<bool> draining_{false};
  std::atomic<LaneStep> step_{LaneStep::runs};
  std::thread thread_;
  clockid_t cpu_clock_{};  // of the thread
};

}  // namespace shoal::lanes
