#include "host/engine/inputs/record_run.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "host/engine/inputs/lane_breakers.hpp"
#include "host/engine/outputs/record_holds.hpp"
#include "host/engine/partitions/partition_time.hpp"
#include "host/engine/partitions/record_preparer.hpp"
#include "host/engine/turns/record_time.hpp"
#include "host/engine/turns/stored_record.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::engine {

namespace {

// The shard's log has the record already: it is not run again.
[[gnu::always_inline]] inline bool is_replayed(const LanePartition& partition, Offset offset) {
  const ShardJournal* journal = partition.shard().journal();
  if (journal == nullptr || offset >= partition.replayed_up_to()) return false;
  const auto* position = journal->positions().find(partition.source_number(), partition.plan().partition);
  return position != nullptr && position->holds(offset);
}

// In a durable shard, only the commit of the turn holds its record. Call it once for each turn.
[[gnu::always_inline]] inline std::uint32_t holds_of_record(LaneContext& ctx, const Shard& shard) {
  return shard.is_durable() ? 1 : holds_of_turn(ctx, shard);
}

PartitionTime::Now now_for_judging(const LaneContext& ctx, const Shard& shard) {
  return {ctx.turn.abi()->now_ns / ns_per_ms, shard.journal()->watermarks().input_ms()};
}

// Whether the time is late, missing or unreadable. `reason` is the result of the record's preparation.
bool has_bad_time(const shoal_record& record, const Preparation& preparation, DeadLetterReason reason,
                  std::int64_t watermark_ms) {
  if (reason == DeadLetterReason::none)
    return record.timing == SHOAL_TIMING_NONE || is_record_behind(record, watermark_ms);
  if (reason != DeadLetterReason::undecodable) return reason == DeadLetterReason::no_time;
  return preparation.reads_time && (preparation.format.empty() || !is_null(record.body));
}

}  // namespace

// The lane stays with a busy partition while nothing waits for the lane or for its outputs. Its entities are
// in the cache, and all of these batches share one commit.
bool RecordRun::run() {
  if (!outflow_.capacity().for_record()) return false;
  const bool is_measured = ctx_.options.hosts != nullptr && !sources_.readers().empty();
  const std::int64_t began_ns = is_measured ? ctx_.steady_ns() : 0;
  if (!running_ && !take_batch()) return false;
  SourceReader& reader = *running_->reader;
  LanePartition& partition = *running_->partition;
  ctx_.shards.use(partition.shard());
  ctx_.begin_slice(ctx_.steady_ns());
  while (run_batch() && outflow_.capacity().for_record() && nobody_waits() && !ctx_.slice.is_over()) {
    if (!outflow_.messages().admit_records() || !take_more(reader, partition)) break;
  }
  // A paused partition may be waiting for its commit.
  if (partition.shard().is_durable() && ctx_.pacer.is_pacing() && !reader.blockers(partition).empty())
    ctx_.pacer.add(*partition.shard().journal(), CommitWait::caller);
  outflow_.release();
  if (is_measured) partition.shard().work().add(ctx_.steady_ns() - began_ns);
  return true;
}

bool RecordRun::take_batch() {
  if (ctx_.is_draining() || !outflow_.messages().admit_records()) return false;
  const LaneSources::Readers& readers = sources_.readers();
  // The joins take their turn like one more reader.
  const std::size_t count = readers.size() + (sources_.joins().empty() ? 0 : 1);
  for (std::size_t tried = 0; tried < count; ++tried) {
    const std::size_t index = next_reader_ < count ? next_reader_ : 0;
    next_reader_ = index + 1;
    if (index == readers.size()) {
      if (const auto batch = sources_.joins().take()) begin_batch(*batch);
    } else if (const auto batch = readers[index]->take()) {
      begin_batch(*readers[index], *batch);
    }
    if (running_) return true;
  }
  return false;
}

// Takes another batch from the partition, or from the join that it belongs to.
bool RecordRun::take_more(SourceReader& reader, LanePartition& partition) {
  if (partition.is_joined()) {
    if (const auto batch = sources_.joins().take_from(partition)) begin_batch(*batch);
  } else if (const auto batch = reader.take_from(partition)) {
    begin_batch(reader, *batch);
  }
  return running_.has_value();
}

void RecordRun::begin_batch(const ShardJoins::Batch& batch) {
  const JoinInput& first = batch.inputs[batch.order.front()];
  begin_batch(*first.reader, {first.partition, batch.records});
  running_->joined = batch;
}

// Switches to the partition of a joined batch's record. Returns false if that record has been given back.
bool RecordRun::select_input(std::size_t index) {
  const std::uint32_t number = running_->joined.order[index];
  const JoinInput& input = running_->joined.inputs[number];
  if (input.partition != running_->partition) {
    running_->reader = input.reader;
    running_->partition = input.partition;
    running_->message = joined_messages_[number];
    running_->has_crashing =
        input.partition->shard().guard().screens() && input.reader->plan().refuses_crashing;
    set_source(*input.partition);
  }
  return running_->records[index].offset < input.partition->position().value;
}

void RecordRun::end_batch() {
  running_->is_joined() ? sources_.joins().release() : running_->reader->release();
  running_.reset();
}

void RecordRun::begin_batch(SourceReader& reader, const SourceReader::Batch& batch) {
  running_ =
      Running{&reader,          batch.partition,
              batch.records,    0,
              ctx_.steady_ns(), batch.partition->shard().guard().screens() && reader.plan().refuses_crashing};
  std::uint32_t& watched = batch.partition->shard().flags().watched_records;
  running_->watches_order = watched < OrderWatch::unforwarded_records_max && reader.plan().watches_order &&
                            reader.plan().misplaced == config::MisplacedRecords::forward;
  if (running_->watches_order) watched += static_cast<std::uint32_t>(batch.records.size());
  if (const Worker* worker = batch.partition->shard().worker()) {
    std::fill_n(hashes_.begin(), batch.records.size(), worker->hash());
    return;
  }
  for (std::size_t i = 0; i < batch.records.size(); ++i) hashes_[i] = hash_of(to_view(batch.records[i].key));
  if (!reader.plan().preparation.derives_id()) batch.partition->shard().sample_keys(batch.records);
}

// Returns false if back-pressure or the end of the time slice pauses the batch.
bool RecordRun::run_batch() {
  ctx_.begin_turns(ctx_.steady_ns());
  LanePartition& partition = *running_->partition;
  set_source(partition);
  Lookahead lookahead;
  // The module may be replaced while a batch pauses.
  const modules::KnownType& type = partition.shard().generations().known();
  running_->message = &type.message(running_->reader->plan().message);
  joined_messages_.clear();
  for (const JoinInput& input : running_->joined.inputs)
    joined_messages_.push_back(&type.message(input.reader->plan().message));
  std::size_t ahead = running_->next;
  const auto look_ahead = [&] {
    const bool is_there = ahead < running_->records.size();
    return lookahead.step(is_there ? Heading{&partition.shard(), hashes_[ahead++], nullptr} : Heading{});
  };
  for (std::size_t i = 0; i < Lookahead::steps_ahead; ++i) look_ahead();
  while (running_->next < running_->records.size()) {
    if (outflow_.must_release()) {
      note_plain_tells(partition.shard());
      outflow_.release();
      if (!outflow_.capacity().for_record()) return false;
    }
    const std::size_t index = running_->next++;
    const Heading heading = look_ahead();
    if (running_->is_joined() && !select_input(index)) continue;
    run_record(*running_->partition, running_->records[index], heading);
    preparations_.finish();
    if (ctx_.slice.ends_with_turn()) break;
  }
  note_plain_tells(partition.shard());
  if (ShardJournal* journal = partition.shard().journal()) journal->positions().sum_up_record();
  if (running_->next < running_->records.size()) return false;
  const auto latency_ns = static_cast<std::uint64_t>(ctx_.steady_ns() - running_->taken_ns);
  ctx_.counters.record_latency.add(latency_ns, running_->records.size());
  ctx_.counters.record_latency_total.add(latency_ns, running_->records.size());
  end_batch();
  return true;
}

// The path of a record, with one stage on each line. A stage that ends the path has dealt with the record.
[[gnu::always_inline]] inline void RecordRun::run_record(LanePartition& partition, shoal_record& record,
                                                         Heading heading) {
  if (is_replayed(partition, Offset{record.offset})) return skip_replayed(record);
  if (!partition.shard().may<Work::consumed_record>()) [[unlikely]]
    return rewind_before(record);
  const std::uint64_t tag = tag_of(partition.origin(), partition.ledger().next_ticket().value);
  TurnResult result;
  if (running_->reader->preparer() != nullptr && !prepare(record, heading, tag, result)) return;
  if (partition.time() != nullptr) result = judge_time(record, tag, result);
  if (result.reason != DeadLetterReason::none) [[unlikely]]
    return reject(record, heading.hash, result);
  // An active entity is in its shard.
  if ((heading.entity == nullptr || partition.order().forwards_own) && forward(record, heading.hash)) return;
  result = deliver(partition, record, heading, tag);
  if (result.reason != DeadLetterReason::none) [[unlikely]]
    return reject(record, heading.hash, result);
  accept(partition, record, result);
}

// Runs the record's turn, or queues the record at its entity, unless it has crashed a host before.
[[gnu::always_inline]] inline TurnResult RecordRun::deliver(LanePartition& partition,
                                                            const shoal_record& record,
                                                            const Heading& heading, std::uint64_t tag) {
  Shard& shard = partition.shard();
  if (running_->has_crashing && shard.guard().has_crashed(shard.id_of(record), record)) [[unlikely]]
    return refuse(record, tag, DeadLetterReason::crashed, why_crashed);
  const TurnResult result =
      heading.shard->run(ctx_.turn, record, *running_->message, heading.hash, heading.entity, tag);
  if (running_->watches_order && result.reason == DeadLetterReason::none) [[unlikely]]
    ctx_.watch_order(shard, heading.hash, partition.source_number(), record);
  return result;
}

// A record that waits in its entity's mailbox has one more hold, which `settle` releases.
[[gnu::always_inline]] inline void RecordRun::accept(LanePartition& partition, const shoal_record& record,
                                                     TurnResult result) {
  std::uint32_t holds = holds_of_record(ctx_, partition.shard());
  if (result.retained) [[unlikely]] {
    ++holds;
    partition.retain(payload_bytes(record));
    if (ctx_.turn.stashes()) partition.note_stash();
  }
  note_arrival(ctx_, partition.shard(), to_view(entity_id_of(record)), result);
  add_to_ledger(partition, record, holds, RecordEnd::done);
}

// The record finishes when its last hold is released.
[[gnu::always_inline]] inline void RecordRun::add_to_ledger(LanePartition& partition,
                                                            const shoal_record& record, std::uint32_t holds,
                                                            RecordEnd end) {
  const Ticket ticket = partition.ledger().add(Offset{record.offset}, holds, end);
  if (ShardJournal* journal = partition.shard().journal()) [[unlikely]]
    journal->hold_record(partition.origin(), ticket);
  if (holds == 0) running_->reader->finished(partition, end);
}

// Makes the record a dead letter. A misplaced one may be forwarded, or stop its partition, instead.
void RecordRun::reject(const shoal_record& record, std::uint64_t hash, TurnResult result) {
  LanePartition& partition = *running_->partition;
  std::uint32_t holds = holds_of_record(ctx_, partition.shard());
  if (result.reason == DeadLetterReason::misplaced_key) {
    if (forward(record, hash)) return;
    const config::MisplacedRecords policy = running_->reader->plan().misplaced;
    if (policy != config::MisplacedRecords::refuse && !partition.is_skipped(Offset{record.offset}))
      return stop_before(record, std::string(ctx_.turn.error()));
    if (policy == config::MisplacedRecords::forward)
      ctx_.turn.set_error("the record was skipped instead of being forwarded to its shard: replay it");
  }
  holds += outflow_.add_dead_letter(*running_->reader, partition, result.reason);
  note_arrival(ctx_, partition.shard(), to_view(entity_id_of(record)), result);
  add_to_ledger(partition, record, holds, RecordEnd::dead_letter);
}

// The record still advances the watermark, by which the following ones are judged.
void RecordRun::skip_replayed(shoal_record& record) {
  LanePartition& partition = *running_->partition;
  if (running_->reader->plan().preparation.reads_time) {
    const Prepared prepared = preparations_.prepare(*running_->reader, partition, record);
    if (prepared.must_wait) return wait_before(record, prepared.why);
  }
  if (PartitionTime* time = partition.time()) time->observe(record, now_for_judging(ctx_, partition.shard()));
  partition.ledger().add(Offset{record.offset}, 0, RecordEnd::done);
  running_->reader->finished(partition, RecordEnd::done);
}

// The result has a reason if the record is a dead letter, because of its time or its preparation.
TurnResult RecordRun::judge_time(shoal_record& record, std::uint64_t tag, const TurnResult& prepared) {
  const LanePartition& partition = *running_->partition;
  PartitionTime& time = *partition.time();
  const PartitionTime::Now now = now_for_judging(ctx_, partition.shard());
  time.observe(record, now);
  const Shard& shard = partition.shard();
  const std::int64_t watermark_ms = std::max(time.watermark().newest_ms(), now.shard_watermark_ms);
  // A record that the module filters out needs no valid time.
  if (has_bad_time(record, running_->reader->plan().preparation, prepared.reason, watermark_ms) &&
      !(running_->has_crashing && shard.guard().has_crashed(shard.id_of(record), record))) [[unlikely]] {
    const std::string why(ctx_.turn.error());
    if (shard.is_filtered(ctx_.turn, input_of(record, tag))) return {DeadLetterReason::refused_by_admit};
    ctx_.turn.set_error(why);
  }
  const DeadLetterReason reason =
      prepared.reason == DeadLetterReason::none ? time.judge(record, now) : prepared.reason;
  if (reason == DeadLetterReason::no_time) count(partition.counters().no_time);
  if (reason == prepared.reason) return prepared;
  return refuse(record, tag, reason, why_no_time);
}

// Returns false if the partition now waits before the record. Sets `result` if the record is a dead letter.
bool RecordRun::prepare(shoal_record& record, Heading& heading, std::uint64_t tag, TurnResult& result) {
  const Shard& shard = *heading.shard;
  const Prepared prepared = preparations_.prepare(*running_->reader, *running_->partition, record);
  if (prepared.must_wait) {
    wait_before(record, prepared.why);
    return false;
  }
  if (!prepared.is_ready()) {
    result = refuse(record, tag, prepared.reason, prepared.why);
    return true;
  }
  if (const MessageNumber message = message_of(record, running_->reader->plan().message);
      message != running_->message->number)
    running_->message = &shard.generations().known().message(message);
  if (!is_null(record.entity_id)) heading = {heading.shard, hash_of(shard.id_of(record)), nullptr};
  return true;
}

void RecordRun::wait_before(const shoal_record& record, std::string_view why) {
  LanePartition::FormatWait wait{Offset{record.offset}, "", std::string(why), ctx_.steady_ns()};
  put_stored_record(wait.record, record);
  running_->partition->await_format(std::move(wait));
  rewind_batch();
}

// Returns false if the record is not one to forward. Otherwise it is sent, or left in its partition.
bool RecordRun::forward(const shoal_record& record, std::uint64_t hash) {
  using enum ForwardSender::Outcome;
  const ForwardSender::Consumed consumed{running_->reader->plan(), *running_->partition, *running_->message,
                                         record, hash};
  const ForwardSender::Outcome outcome = forwards_.send(consumed);
  if (outcome == sent) add_to_ledger(consumed.partition, record, 1, RecordEnd::done);
  if (outcome == postponed) rewind_batch();
  if (outcome == oversized) stop_before(record, forwards_.why_oversized(consumed));
  return outcome != stays;
}

// Leaves the current record and all following ones in Kafka, so that no partition of a join gets ahead.
void RecordRun::rewind_batch() {
  for (--running_->next; running_->next < running_->records.size();) {
    const std::size_t index = running_->next++;
    if (!running_->is_joined() || select_input(index)) rewind_before(running_->records[index]);
  }
}

// The records whose turns follow are this partition's.
void RecordRun::set_source(const LanePartition& partition) {
  const Worker* worker = partition.shard().worker();
  ctx_.durable_turn.set_source({partition.source_number(), partition.ledger().committable(),
                                &partition.plan(), ctx_.origins[partition.origin()].reader->plan().message,
                                worker == nullptr ? std::string_view() : worker->id()});
}

// Whether no message waits for the lane, and none of its outputs waits to be sent. Outputs that are held for
// a commit count only while an external caller waits. Otherwise a backlog may delay them by one time slice.
bool RecordRun::nobody_waits() const {
  return ctx_.inbox.idle() && !outflow_.messages().router().has_local() && ctx_.outbox().empty() &&
         ctx_.outgoing().empty() && (ctx_.held.bytes() == 0 || outflow_.messages().asks().external() == 0);
}

// Removes the current record and the following ones of its partition from the batch, and returns their
// number. The caller must give them back to the partition.
std::size_t RecordRun::cut_batch() {
  std::size_t untaken = running_->records.size() - running_->next + 1;
  if (running_->is_joined()) {
    const auto rest = running_->joined.order.last(untaken);
    untaken = static_cast<std::size_t>(std::ranges::count(rest, rest.front()));
  } else {
    running_->next = running_->records.size();
  }
  return untaken;
}

// Leaves the record and the following ones in Kafka. A rewind discards the outcome of a commit in flight, so
// that commit is repeated.
void RecordRun::rewind_before(const shoal_record& record) {
  const std::int64_t until_ms = limit_before(record.timestamp_ms);
  running_->reader->rewind(*running_->partition, Offset{record.offset}, cut_batch());
  running_->partition->order().unread_until_ms = until_ms;
  running_->reader->commit_again();
}

// Stops the partition before the record, as if it and the following ones had not been consumed.
void RecordRun::stop_before(const shoal_record& record, std::string why) {
  running_->partition->give_back(Offset{record.offset}, cut_batch());
  running_->partition->order().unread_until_ms = limit_before(record.timestamp_ms);
  running_->partition->set_misplaced(Offset{record.offset});
  running_->reader->block(*running_->partition, std::move(why));
}

Input RecordRun::input_of(const shoal_record& record, std::uint64_t tag) const {
  return {running_->partition->shard().id_of(record),
          RecordView{&record, message_of(record, running_->reader->plan().message)}, PartitionOffset{tag}};
}

// Makes a record of the running batch a dead letter without calling the module.
TurnResult RecordRun::refuse(const shoal_record& record, std::uint64_t tag, DeadLetterReason reason,
                             std::string_view why) {
  running_->partition->shard().begin(ctx_.turn, input_of(record, tag));
  return ctx_.turn.refuse(reason, why);
}

std::optional<std::int64_t> RecordRun::next_timestamp_ms(const LanePartition& partition) const {
  if (paused() != &partition.shard()) return std::nullopt;
  const bool is_joined = std::ranges::count(running_->joined.inputs, &partition, &JoinInput::partition) > 0;
  if (running_->partition != &partition && !is_joined) return std::nullopt;
  return running_->records[running_->next].timestamp_ms;
}

void RecordRun::abandon(const Shard& shard) {
  if (paused() == &shard) end_batch();
}

bool RecordRun::resume(const Shard& shard, const Input& input) {
  const LanePartition* partition = ctx_.origin_of(input.tag()).partition;
  if (partition != nullptr && shard.is_durable()) set_source(*partition);
  return partition != nullptr;
}

// The record had one hold in its ledger. From now on, its turn's emits or its turn's commit hold it instead.
void RecordRun::settle(Shard& shard, const Input& input, const TurnResult& result) {
  note_plain_tells(shard);
  std::uint32_t holds = holds_of_record(ctx_, shard);
  SourceReader* reader = ctx_.origin_of(input.tag()).reader;
  LanePartition* partition = ctx_.origin_of(input.tag()).partition;
  if (partition == nullptr) return;
  note_dequeued(ctx_, shard, to_view(entity_id_of(*input.record())), result);
  const Ticket ticket = partition->ledger().ticket_of(ticket_of(input.tag()), ticket_bits);
  RecordEnd end = RecordEnd::done;
  if (result.reason != DeadLetterReason::none) {
    end = RecordEnd::dead_letter;
    holds += outflow_.add_dead_letter(*reader, *partition, result.reason);
  }
  partition->ledger().more(ticket, holds, end);
  if (shard.is_durable()) {
    partition->shard().journal()->positions().sum_up_record();
    partition->shard().journal()->hold_record(partition->origin(), ticket);
  }
  if (result.retained) {
    if (ctx_.turn.stashes()) partition->note_stash();
    return;
  }
  partition->release(payload_bytes(*input.record()));
  if (partition->ledger().acknowledge(ticket)) reader->finished(*partition, end);
}

}  // namespace shoal::engine
