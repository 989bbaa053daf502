#include "host/lanes/lane.hpp"

#include <pthread.h>
#include <spdlog/spdlog.h>

#include <algorithm>

#include "host/lanes/lookahead.hpp"
#include "host/lanes/turns/crash_report.hpp"
#include "host/lanes/turns/dead_letter_record.hpp"
#include "shoal/base/assert.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::lanes {

namespace {

using namespace std::chrono_literals;

constexpr auto tick_interval = 100ms;
constexpr auto blocked_interval = 1ms;
constexpr auto latency_window = 10s;
constexpr std::int64_t of_one_partition_ns = 4'000'000;
constexpr std::size_t reports_at_once = 256;
constexpr std::size_t reports_a_round = 4'096;

// Of a limit for all shards; none where that is 0.
std::optional<std::uint32_t> active_max_of_shard(std::uint32_t active_max, std::uint32_t shard_count) {
  if (active_max == 0) return std::nullopt;
  return std::max<std::uint32_t>(1, active_max / shard_count);
}

// The names of outputs, as they stand in logs.
SinkNames names_of(const std::vector<Output>& outputs, const SinkNames& sinks) {
  SinkNames names = sinks;
  for (std::size_t i = sinks.size(); i < outputs.size(); ++i)
    names.push_back(std::string(dead_letters_prefix) + outputs[i].topic);
  return names;
}

}  // namespace

Lane::Lane(Options options)
    : options_(std::move(options)),
      output_names_(names_of(options_.outputs, options_.sinks)),
      counters_(options_.outputs.size()),
      asks_(options_.index.value),
      turn_({&options_.sinks, &outbox_, &mail_, &catalogue_, options_.record_bytes_max, options_.random_seed,
             options_.host_number}),
      hashes_(SourceReader::batch_records_max),
      reports_(reports_at_once),
      dead_letters_({options_.index, options_.clock, options_.dead_letters,
                     [this](const Envelope& ask) { return sender_of(ask); }},
                    counters_),
      wall_clock_ahead_ns_(options_.clock.wall_ns() - steady_ns()) {
  surroundings_.turn_watch.set_turn(turn_);
}

Lane::~Lane() { SHOAL_ASSERT(!thread_.joinable()); }

void Lane::connect(const std::vector<Lane*>& lanes) {
  PostOffice::Options options{options_.index.value, {}, &catalogue_, options_.tell_hold, options_.clock};
  for (Lane* lane : lanes) options.inboxes.push_back(&lane->inbox_);
  post_office_.emplace(std::move(options));
  mail_.set_ask_room(asks_.room());
}

void Lane::start() {
  SHOAL_ASSERT(post_office_.has_value());
  thread_ = std::thread([this] {
    const CrashWitness witness(surroundings_.turn_watch);
    while (run_once()) continue;
  });
  pthread_setname_np(thread_.native_handle(), ("lane-" + std::to_string(options_.index.value)).c_str());
  SHOAL_ASSERT(pthread_getcpuclockid(thread_.native_handle(), &cpu_clock_) == 0);
}

double Lane::cpu_seconds() const {
  timespec time{};
  if (clock_gettime(cpu_clock_, &time) != 0) return 0;
  return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_nsec) / 1e9;
}

void Lane::drain() {
  draining_.store(true, std::memory_order_release);
  inbox_.put(std::span<const kafka::DeliveryReport>{});
}

void Lane::join() {
  if (thread_.joinable()) thread_.join();
}

void Lane::begin_turns(std::int64_t now_ns) { turn_.begin_batch(now_ns + wall_clock_ahead_ns_, now_ns); }

bool Lane::run_once() {
  if (was_idle_) sleep();
  if (drained()) {
    end();
    enter(LaneStep::ended);
    return false;
  }
  was_idle_ = !work();
  if (options_.clock.now() >= tick_due_) tick();
  return true;
}

// Does one round of work. False where there was nothing to do.
bool Lane::work() {
  bool worked = acknowledge_reports();
  worked |= run_tasks();
  worked |= run_journal();
  release();
  worked |= run_closing();
  if (held_by_producer_) return worked;
  worked |= run_timers();
  worked |= run_ready();
  worked |= run_blocking();
  worked |= run_messages();
  worked |= run_batches();
  return worked;
}

Room Lane::room() const {
  return {.in_producer = !held_by_producer_,
          .in_log = !log_is_full(),
          .in_other_lanes = !post_office_->blocked(),
          .for_waiting_mail = !post_office_->full(),
          .for_own_mail = !post_office_->local_is_full(),
          .for_tells = tells_holding_ == 0};
}

// The walk of a record: take a batch of one partition, run its turns, release what they want to send, tell
// the ledger. The commit follows from the ledger in SourceReader::tick.
//
// A partition that has more goes on while nobody waits for the lane or for what its turns have sent: its
// entities are in the cache, and a durable one's state is written once for all of them.
bool Lane::run_batches() {
  if (!room().for_record()) return false;
  if (!running_ && !take_batch()) return false;
  SourceReader& reader = *running_->reader;
  LanePartition& partition = *running_->partition;
  const std::int64_t until_ns = steady_ns() + of_one_partition_ns;
  while (run_batch() && room().for_record() && nobody_waits() && turn_.steady_now_ns() < until_ns) {
    const auto batch = reader.take_from(partition);
    if (!batch) break;
    begin_batch(reader, *batch);
  }
  release();
  return true;
}

bool Lane::take_batch() {
  if (draining_.load(std::memory_order_acquire)) return false;
  for (std::size_t tried = 0; tried < readers_.size(); ++tried) {
    SourceReader& reader = *readers_[next_reader_];
    next_reader_ = next_reader_ + 1 == readers_.size() ? 0 : next_reader_ + 1;
    if (const auto batch = reader.take()) {
      begin_batch(reader, *batch);
      return true;
    }
  }
  return false;
}

void Lane::begin_batch(SourceReader& reader, const SourceReader::Batch& batch) {
  running_ = Running{&reader, batch.partition, batch.records,
                     0,       steady_ns(),     !batch.partition->plan.crashing.empty()};
  for (std::size_t i = 0; i < batch.records.size(); ++i) hashes_[i] = hash_of(to_view(batch.records[i].key));
  batch.partition->shard->look_at_keys(batch.records);
}

// Of the records whose turns follow.
void Lane::set_source(const LanePartition& partition) {
  durable_turn_.set_source({partition.source_number, partition.ledger.committable(), &partition.plan});
}

// False where it has to pause for want of room.
bool Lane::run_batch() {
  begin_turns(steady_ns());
  LanePartition& partition = *running_->partition;
  set_source(partition);
  Lookahead lookahead;
  std::size_t ahead = running_->next;
  const auto look_ahead = [&] {
    const bool is_there = ahead < running_->records.size();
    return lookahead.step(is_there ? Heading{partition.shard, hashes_[ahead++], nullptr} : Heading{});
  };
  for (std::size_t i = 0; i < Lookahead::steps_ahead; ++i) look_ahead();
  while (running_->next < running_->records.size()) {
    if (must_release() || tells_holding_ > 0) {
      release();
      if (!room().for_record()) return false;
    }
    run_record(partition, running_->records[running_->next++], look_ahead());
  }
  const auto latency_ns = static_cast<std::uint64_t>(steady_ns() - running_->taken_ns);
  counters_.record_latency.add(latency_ns, running_->records.size());
  counters_.record_latency_total.add(latency_ns, running_->records.size());
  if (ShardJournal* journal = partition.shard->journal()) journal->positions().sum_up_record();
  running_->reader->release();
  running_.reset();
  return true;
}

// No message waits for the lane, and nothing that its turns have sent waits to leave.
bool Lane::nobody_waits() const {
  return inbox_.idle() && !post_office_->has_local() && outbox_.empty() && mail_.empty() &&
         held_.bytes() == 0;
}

void Lane::run_record(LanePartition& partition, const shoal_record& record, const Heading& heading) {
  SourceReader& reader = *running_->reader;
  const ShardJournal* journal = partition.shard->journal();
  if (journal != nullptr && is_replayed(partition, Offset{record.offset})) {
    partition.ledger.add(Offset{record.offset}, 0, RecordEnd::done);
    return reader.finished(partition, RecordEnd::done);
  }
  const std::uint64_t tag = tag_of(partition.origin, partition.ledger.next_ticket().value);
  TurnResult result;
  if (running_->has_crashing && std::ranges::binary_search(partition.plan.crashing, Offset{record.offset}))
      [[unlikely]] {
    result = heading.shard->refuse(turn_, record, tag, DeadLetterReason::crashed,
                                   "the process has ended too often in the turn of this record");
  } else {
    result =
        heading.shard->run(turn_, record, reader.plan().message_index, heading.hash, heading.entity, tag);
  }
  RecordEnd end = RecordEnd::done;
  std::uint32_t outputs = journal == nullptr ? turn_.emits() : 1;
  if (result.reason != DeadLetterReason::none) [[unlikely]] {
    if (result.reason == DeadLetterReason::misaligned_key && reader.plan().holds_misplaced)
      return stop_before(record);
    end = RecordEnd::dead_letter;
    outputs += add_dead_letter(reader, partition, record, tag, result.reason);
  } else if (result.retained) [[unlikely]] {
    ++outputs;
    ++partition.retained_records;
    partition.retained_bytes += record.key.size + record.value.size;
  }
  const Ticket ticket = partition.ledger.add(Offset{record.offset}, outputs, end);
  if (journal != nullptr) [[unlikely]]
    held_.add_record(partition.origin, ticket);
  if (outputs == 0) reader.finished(partition, end);
}

// The partition stands still before the record, as if that and those behind it had not been taken.
void Lane::stop_before(const shoal_record& record) {
  const std::size_t untaken = running_->records.size() - running_->next + 1;
  running_->next = running_->records.size();
  running_->reader->give_back(*running_->partition, Offset{record.offset}, untaken);
  const Shard& shard = *running_->partition->shard;
  const std::string& type = shard.type().name;
  running_->reader->fail(
      *running_->partition,
      turn_.error() + ": partitions were added to the topic while type " + type +
          " kept its shards, or a producer uses another partitioner; " +
          (shard.is_durable() ? "" : "restart the host, which then follows the topic as it is, or ") +
          "name the partitioner in types." + type +
          ".partitioner, or set misplaced_records = \"refuse\" in the source, which makes such records dead "
          "letters");
}

// The record goes to the dead-letter topic, where there is one. Gives the outputs that hold the record.
std::uint32_t Lane::add_dead_letter(SourceReader& reader, LanePartition& partition,
                                    const shoal_record& record, std::uint64_t tag, DeadLetterReason reason) {
  const modules::EntityType& type = partition.shard->type();
  if (const auto framing = framing_error(record.value); framing && reason == DeadLetterReason::undecodable)
    turn_.set_error(*framing);
  dead_letters_.add_record(record, {reader.plan().name, partition.plan.topic},
                           {type.name, type.message(reader.plan().message_index).name}, reason,
                           turn_.error());
  ShardJournal* journal = partition.shard->journal();
  if (journal != nullptr && journal->dead_letters().add(turn_, record, reason)) return 0;
  const auto output = output_of_letter(partition.plan, record);
  if (!output) return 0;
  if (journal != nullptr)
    journal->add_part(turn_);  // it says what the shard knew, and leaves when that counts
  Outbox& outbox = journal == nullptr ? outbox_ : held_.open().outputs.records;
  const DeadLetterRecord letter(record, {partition.plan.topic, type, reason, turn_.error()});
  const OutboxRecord sent = letter.to(*output, tag);
  if (!outbox.add(sent)) {
    keep_letter(with_output(tag, *output),
                kafka::copy_of(sent.key, sent.value, sent.headers, sent.timestamp_ms),
                "it is more than the host sends at once", !fits(sent, outbox_bytes_max));
  }
  return 1;
}

// Sends on what the turns have sent.
void Lane::release() {
  if (log_ != nullptr) commit_batch();
  const bool counted_has_left = log_ == nullptr || release_counted();
  held_by_producer_ = !release_outputs(outbox_) || !counted_has_left;
  release_mail();
}

// True when the outbox is empty; false while the producer has no room.
bool Lane::release_outputs(Outbox& outbox) {
  while (!outbox.empty()) {
    const OutboxRecord record = outbox.front();
    const std::uint64_t tag = with_output(record.tag, record.output);
    const kafka::SendResult sent =
        options_.producer->send(options_.index, tag, options_.outputs[record.output].handle, record.key,
                                record.value, record.headers, record.timestamp_ms);
    if (sent.status == kafka::SendStatus::queue_full) return false;
    OutputCounters& output = counters_.outputs[record.output];
    count(output.emitted);
    if (sent.status == kafka::SendStatus::sent) {
      count(output.sent_bytes, record.key.size + record.value.size);
    } else {
      count(output.failed);
      not_sent({tag, false, false, 0, sent.reason,
                std::make_shared<const kafka::RecordCopy>(
                    kafka::copy_of(record.key, record.value, record.headers, record.timestamp_ms)),
                sent.too_large});
    }
    outbox.pop();
  }
  return true;
}

// A batch may send several outputs a record: their reports must not fall behind.
bool Lane::acknowledge_reports() {
  std::size_t all = 0;
  while (all < reports_a_round) {
    const std::size_t taken = inbox_.take_reports(reports_);
    for (std::size_t i = 0; i < taken; ++i) acknowledge(reports_[i]);
    all += taken;
    if (taken < reports_.size()) break;
  }
  return all > 0;
}

void Lane::acknowledge(kafka::DeliveryReport& report) {
  OutputCounters& output = counters_.outputs[output_of(report.tag)];
  count(report.ok ? output.acknowledged : output.failed);
  count(output.reported_bytes, report.bytes);
  if (!report.ok) return not_sent(std::exchange(report, {}));
  const Origin& origin = origin_of(report.tag);
  if (origin.shard != nullptr) return origin.shard->journal()->emits().acknowledged(ticket_of(report.tag));
  if (origin.partition == nullptr) return letter_taken(report.tag);
  output_ended(origin, report.tag);
}

// Of a record of a partition.
void Lane::output_ended(const Origin& origin, std::uint64_t tag) {
  OffsetLedger& ledger = origin.partition->ledger;
  const Ticket ticket = ledger.ticket_of(ticket_of(tag), ticket_bits);
  const RecordEnd end = ledger.end(ticket);
  if (ledger.acknowledge(ticket)) origin.reader->finished(*origin.partition, end);
}

// Kafka does not take an output: its record can never finish, so that its partition stands still before it. A
// durable shard keeps what it sent, and the lane dead letters.
void Lane::not_sent(const kafka::DeliveryReport& report) {
  const std::string& topic = options_.outputs[output_of(report.tag)].topic;
  const Origin& origin = origin_of(report.tag);
  if (origin.shard != nullptr) return origin.shard->journal()->emits().retain_refused(report);
  if (is_letter_again(report.tag))
    return letters_.refused_again(lower_bits(report.tag, emit_ticket_bits), report);
  if (origin.partition == nullptr) {
    // Of a shard or partition that was read anew since, it is sent again.
    if (origin_number_of(report.tag) == 0)
      spdlog::error("an output to topic {} that no record caused is lost: {}", topic, report.reason);
    return;
  }
  if (output_of(report.tag) >= options_.sinks.size())
    return keep_letter(report.tag, *report.record, report.reason, report.too_large);
  origin.reader->fail(*origin.partition,
                      "an output to topic " + topic + " was not taken: " + std::string(report.reason) +
                          "; mend the cause and restart the host: its record is read again");
}

bool Lane::run_tasks() {
  Task task;
  bool ran = false;
  while (inbox_.take_task(task)) {
    task(*this);
    ran = true;
  }
  return ran;
}

void Lane::open_type(TypePlan plan) {
  const std::uint32_t shard_count = plan.placement->shard_count();
  if (types_.size() <= plan.index.value) types_.resize(plan.index.value + 1);
  Type& opened = types_[plan.index.value];
  if (plan.active_max) {
    opened.active_max_applied = plan.active_max->load(std::memory_order_relaxed);
    plan.policy.active_max = active_max_of_shard(opened.active_max_applied, shard_count);
  }
  if (plan.policy.durability == Durability::none) plan.policy.remembered_starts_a_second = 0;
  opened.starts_a_second = plan.policy.remembered_starts_a_second;
  opened.memory = std::make_unique<TypeMemory>(plan.policy, plan.counters);
  shards_.add_type(plan.index, shard_count);
  SHOAL_ASSERT((plan.pool != nullptr) == (plan.type->behaviour.may_block()));
  catalogue_.add({plan.index, plan.placement, plan.type, plan.policy.durability != Durability::none});
  opened.plan = std::move(plan);
  open_port(opened, std::move(opened.plan.pool));
  for (std::uint32_t shard = 0; shard < shard_count; ++shard) {
    if (opened.plan.placement->lane_of(ShardId{shard}) == options_.index)
      open_shard(opened.plan.index, ShardId{shard});
  }
}

TypeMemory* Lane::find_memory(TypeIndex type) {
  return type.value < types_.size() ? types_[type.value].memory.get() : nullptr;
}

void Lane::for_each_shard(TypeIndex type, const std::function<void(Shard&)>& visit) {
  if (type.value >= types_.size()) return;
  for (const auto& shard : shards_.of(type)) {
    if (shard) visit(*shard);
  }
}

void Lane::tick() {
  const auto now = options_.clock.now();
  wall_clock_ahead_ns_ = options_.clock.wall_ns() - steady_ns();
  for (const auto& reader : readers_) reader->tick(now);
  dead_letters_.tick();
  if (const std::uint64_t more = surroundings_.stop_timeout_lines.take_rest(); more > 0)
    spdlog::warn("lane {}: {} more entities did not stop in time", options_.index.value, more);
  apply_limits();
  run_reminders();
  start_remembered();
  send_tells_again();
  send_refused();
  passivate_idle();
  show_reminders();
  show_waiting();
  if (now >= rotate_due_) {
    counters_.record_latency.rotate();
    rotate_due_ = now + latency_window;
  }
  tick_due_ = now + tick_interval;
}

void Lane::show_waiting() {
  counters_.waiting.outbox_bytes = outbox_.bytes();
  counters_.waiting.mail_bytes = mail_.bytes() + post_office_->bytes();
  counters_.waiting.asks = asks_.size();
  counters_.waiting.timers = surroundings_.timers.size();
  counters_.store_backlog_bytes = surroundings_.store_backlog;
  if (log_ == nullptr) return;
  const journal::LogSpace space = log_->space();
  counters_.log_bytes = space.bytes;
  counters_.log_freed_bytes = space.freed_bytes;
  counters_.log_delay_ms = static_cast<std::uint64_t>(log_delay_ns() / ns_per_ms);
}

void Lane::apply_limits() {
  for (Type& type : types_) {
    if (!type.plan.active_max) continue;
    const std::uint32_t wanted = type.plan.active_max->load(std::memory_order_relaxed);
    if (std::exchange(type.active_max_applied, wanted) == wanted) continue;
    const auto& shards = shards_.of(type.plan.index);
    type.plan.policy.active_max = active_max_of_shard(wanted, static_cast<std::uint32_t>(shards.size()));
    for (const auto& shard : shards) {
      if (shard) shard->passivation().set_active_max(type.plan.policy.active_max);
    }
  }
}

void Lane::sleep() {
  if (options_.spin.count() > 0) {
    const auto until = options_.clock.now() + options_.spin;
    while (options_.clock.now() < until) {
      if (work()) return;
    }
  }
  const auto now = options_.clock.now();
  auto due = tick_due_;
  if (const auto timer = surroundings_.timers.next_due_ns()) {
    due = std::min(due, Clock::time_point(std::chrono::nanoseconds(*timer)));
  }
  const auto timeout =
      std::chrono::ceil<std::chrono::milliseconds>(std::max(due - now, Clock::duration::zero()));
  // A full lane does not tell when it has room again.
  wait(post_office_->blocked() ? blocked_interval : timeout,
       held_by_producer_ || post_office_->full() ? WakeFor::no_messages : WakeFor::messages);
}

// At the one place where the lane sleeps.
void Lane::wait(std::chrono::milliseconds timeout, WakeFor wake_for) {
  const LaneClock& clock = options_.clock;
  if (clock.wait != nullptr) return clock.wait(clock.context, timeout);
  inbox_.sleep(timeout, wake_for);
}

}  // namespace shoal::lanes
