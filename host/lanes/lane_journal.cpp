// The durable shards of a lane: how they get their logs, what waits until it counts, and what becomes of a
// shard that has lost its log.

#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

#include "host/lanes/lane.hpp"
#include "host/lanes/ledgers/backoff.hpp"
#include "shoal/base/assert.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::lanes {

namespace {

constexpr std::size_t held_bytes_max = 32 * 1024 * 1024;
constexpr std::size_t held_batches_max = 64;
constexpr std::size_t unopened_bytes_max = 16 * 1024 * 1024;
constexpr Backoff claim_pauses{1'000, 60'000};
constexpr auto last_count_timeout = std::chrono::seconds(12);
constexpr auto last_reports_timeout = std::chrono::seconds(1);
constexpr auto close_interval = std::chrono::milliseconds(100);

}  // namespace

// So much waits to count, or the log or the state store have no room.
bool Lane::log_is_full() const {
  return log_ != nullptr && (held_.bytes() >= held_bytes_max || held_.batches() >= held_batches_max ||
                             !log_->has_room() || store_is_full());
}

std::unique_ptr<ShardJournal> Lane::make_journal(const TypePlan& plan, ShardId shard) {
  if (plan.policy.durability == Durability::none) return nullptr;
  SHOAL_ASSERT(log_ != nullptr);
  ShardJournal::Options options;
  options.type = plan.type;
  options.shard = shard;
  options.remembers = plan.policy.remembers();
  options.takes_events = plan.policy.durability == Durability::events;
  options.log = log_.get();
  options.held = &held_;
  options.turn = &durable_turn_;
  options.outputs = &output_names_;
  options.lease_ns = std::chrono::nanoseconds(options_.lease).count();
  options.checkpoint_bytes = options_.checkpoint_bytes;
  options.type_index = plan.index;
  options.tell_times = options_.tell_times;
  options.tells_holding = &tells_holding_;
  options.ownership = ++shards_opened_ << 32U;
  return std::make_unique<ShardJournal>(std::move(options));
}

std::size_t Lane::partitions_of(const Shard& shard) const {
  std::size_t count = 0;
  for_each_partition(shard, [&count](const SourceReader&, const LanePartition&) { ++count; });
  return count;
}

// The shard and its partitions get new numbers for the labels of their outputs when the shard has its log.
void Lane::claim(Shard& shard) {
  ShardJournal& journal = *shard.journal();
  if (!origins_.has_room(1 + partitions_of(shard))) {
    spdlog::error(
        "type {} shard {}: its lane has no number left for it, it stays closed: give the host more lanes, or "
        "the type fewer shards",
        shard.type().name, journal.log_shard().shard.value);
    return journal.log_ownership().give_up();
  }
  journal.emits().set_origin(origins_.add({nullptr, nullptr, &shard}));
  journal.claim();
}

bool Lane::run_journal() {
  if (log_ == nullptr) return false;
  const std::int64_t now_ns = steady_ns();
  begin_turns(now_ns);
  std::erase_if(surroundings_.lists[ShardList::to_claim], [this, now_ns](Shard* shard) {
    const bool is_due = shards_.durable(*shard).claim_at_ns <= now_ns;
    if (is_due) claim(*shard);
    return is_due;
  });
  std::erase_if(surroundings_.lists[ShardList::leaving],
                [now_ns](const Shard* shard) { return shard->journal()->give_back(now_ns); });
  polled_ns_ = now_ns;
  bool came = log_->poll(*this);
  if (store_ != nullptr && store_->poll(*this)) came = true;
  if (came) release();
  return came;
}

void Lane::claimed(const journal::Claimed& outcome) {
  Shard* shard = shards_.find(outcome.shard);
  SHOAL_ASSERT(shard != nullptr);
  shard->journal()->claimed(outcome, steady_ns());
  shard->states().open_store(outcome);
}

void Lane::claim_refused(const journal::ClaimRefused& outcome) {
  Shard* shard = shards_.find({journal::type_number(outcome.type), outcome.shard});
  SHOAL_ASSERT(shard != nullptr);
  const bool is_final =
      outcome.reason == journal::ClaimRefusal::newer_claim || outcome.reason == journal::ClaimRefusal::broken;
  spdlog::error("type {} shard {}: its log cannot be had, {}: {}", outcome.type, outcome.shard.value,
                is_final ? "the shard stays closed here" : "it is tried again", outcome.message);
  revoke(*shard, is_final ? After::nothing : After::claim);
}

void Lane::counted(const journal::Counted& outcome) {
  shards_.find(outcome.shard)->journal()->log_ownership().count_through(outcome.through);
}

void Lane::failed(const journal::Failed& outcome) {
  Shard* shard = shards_.find(outcome.shard);
  SHOAL_ASSERT(shard != nullptr);
  // The host that has taken the log has a newer decision than this one could make.
  const bool is_taken = outcome.reason == journal::LogFailure::newer_claim;
  spdlog::error("type {} shard {}: its log is lost, {}: {}", shard->type().name, outcome.shard.shard.value,
                is_taken ? "the shard stays closed here" : "it is claimed again", outcome.message);
  revoke(*shard, is_taken ? After::nothing : After::claim);
}

void Lane::read_chunk(const journal::ReadChunk& chunk) {
  Shard* shard = shards_.find(chunk.shard);
  SHOAL_ASSERT(shard != nullptr);
  journal::EntityRecords* history = log_reads_.history_of(chunk.shard);
  // Once the entities have had their last turns, none is made again.
  std::string_view bytes = step() == LaneStep::runs ? chunk.bytes : std::string_view();
  while (const auto bytes_of_record = journal::take_record(bytes)) {
    if (history != nullptr) {
      history->record(chunk.shard, *bytes_of_record);
      continue;
    }
    const auto record = decoder_.decode(*bytes_of_record);
    if (!record) {
      spdlog::error(
          "type {} shard {}: its log holds a record that cannot be read, the shard stays closed: {}",
          shard->type().name, chunk.shard.shard.value, record.error().message);
      revoke(*shard, After::nothing);
      break;
    }
    if (!shard->is_open() && !shard->journal()->is_recovering()) break;
    if (!shard->is_open()) shard->journal()->replayed(*record.value(), bytes_of_record->size());
    shard->recovery().replay(turn_, *record.value(), *bytes_of_record);
  }
  // Where entities of an open shard are read again, what the store gets next may wait for the end of that.
  if (store_is_full() && !shard->is_open()) {
    write_states();
    chunks_.push_back(chunk);
  } else {
    log_->give_back(chunk);
  }
}

void Lane::read_end(const journal::ReadEnd& outcome) {
  Shard* shard = shards_.find(outcome.shard);
  SHOAL_ASSERT(shard != nullptr);
  if (log_reads_.end(outcome.shard)) return;
  if (shard->is_open()) return shard->recovery().reloaded(turn_);
  if (shard->journal()->is_recovering() && !shard->recovery().fetch_deferred()) open(*shard);
}

// All that its log holds is known: what waited for it may run. Not where the lane ends: then it knows only a
// part, and would say that the rest is done.
void Lane::open(Shard& shard) {
  if (step() != LaneStep::runs || shards_.durable(shard).is_closing) return;
  if (!shard.recovery().misplaced().empty()) {
    spdlog::error("type {} shard {}: the shard stays closed: {}", shard.type().name,
                  shard.journal()->log_shard().shard.value, shard.recovery().misplaced());
    revoke(shard, After::nothing);
    return align(shard);
  }
  if (!shard.recovery().has_found_all(turn_)) return;
  if (has_lost_log(shard)) {
    log_->close(shard.journal()->log_shard());  // no lease was ever given on an empty log
    return revoke(shard, After::nothing);
  }
  shard.journal()->recovered();
  shards_.durable(shard).claims_failed = 0;
  shard.wakeups().find_remembered(turn_);
  show_closed(shard, -1);
  surroundings_.lists.add(ShardList::resending, shard);
  align(shard);
  take_up_waiting(shard);
}

void Lane::align(const Shard& shard) {
  for_each_partition(shard,
                     [this](SourceReader& reader, LanePartition& partition) { align(reader, partition); });
}

// Messages that waited for the shard run next, before newer ones. Where the shard stays closed they are
// refused.
void Lane::take_up_waiting(Shard& shard) {
  EnvelopeBuffer& waiting = shards_.durable(shard).unopened;
  if (waiting.bytes() == 0) return;
  opened_.push_back(std::make_unique<Parcel>());
  opened_.back()->envelopes = std::exchange(waiting, {});
}

// A message for a shard that is not open waits, in order, if the shard may yet open.
void Lane::run_unopened(Shard& shard, const Envelope& message) {
  if (shards_.durable(shard).is_closing) return refuse(message, DeadLetterReason::no_shard, why_closing);
  if (shard.journal()->is_given_up()) {
    return refuse(message, DeadLetterReason::shard_lost, ShardJournal::why_given_up);
  }
  EnvelopeBuffer& waiting = shards_.durable(shard).unopened;
  if (waiting.bytes() + message.size() > unopened_bytes_max)
    return refuse(message, DeadLetterReason::overloaded, "too many messages wait for the shard to recover");
  waiting.add(message);
}

// The lane ends.
void Lane::refuse_waiting() {
  for (auto& [key, durable] : shards_.durable()) {
    EnvelopeBuffer waiting = std::exchange(durable.unopened, {});
    for (std::size_t at = 0; at < waiting.bytes(); at += waiting.at(at).size()) {
      refuse(waiting.at(at), DeadLetterReason::shard_lost, "the host ends before its shard had its log");
    }
  }
}

// Turns of durable shards have run: what they changed goes to the log, and what they sent waits for it.
void Lane::commit_batch() {
  acknowledge_tells();
  HeldOutputs::Batch& batch = held_.open();
  if (!batch.empty()) {
    for (HeldOutputs::Part& part : batch.parts) {
      if (part.ownership != part.journal->ownership()) continue;
      part.journal->batch_ended(part);
    }
    const std::int64_t now_ns = steady_ns();  // before: whatever comes between, the lease begins no later
    log_->commit();
    for (const HeldOutputs::Part& part : batch.parts) {
      if (part.ownership == part.journal->ownership()) part.journal->log_ownership().handed_over(now_ns);
    }
    held_.seal(now_ns);
    share_ask_room();
  }
  for (Shard* shard : surroundings_.lists.take(ShardList::to_stamp)) shard->states().stamp();
  for (Shard* shard : surroundings_.lists.take(ShardList::to_fetch)) shard->states().fetch();
  for (Shard* shard : surroundings_.lists.take(ShardList::to_reload)) {
    if (!shard->is_open() || !shard->reloads().is_due()) continue;
    shard->reloads().start();
    log_reads_.begin_reload(shard->journal()->log_shard());
    log_->read(shard->journal()->log_shard(), journal::Sequence{1});
  }
}

// How long the oldest of what the log was given had waited to count when it was asked last.
std::int64_t Lane::log_delay_ns() {
  const HeldOutputs::Batch* batch = held_.front();
  if (batch == nullptr) return 0;
  const bool waits = std::any_of(batch->parts.begin(), batch->parts.end(), [](const auto& part) {
    return part.ownership == part.journal->ownership() && part.journal->counted() < part.needs;
  });
  return waits ? std::max<std::int64_t>(0, polled_ns_ - batch->sealed_ns) : 0;
}

// Outputs that count leave, in order. False while the producer has no room.
bool Lane::release_counted() {
  if (held_.front() == nullptr && surroundings_.lists[ShardList::resending].empty() && resent_.empty())
    return true;
  const std::int64_t now_ns = steady_ns();
  if (!resend(now_ns)) return false;
  while (HeldOutputs::Batch* batch = held_.front()) {
    bool lost = false;
    for (HeldOutputs::Part& part : batch->parts) {
      if (part.ownership != part.journal->ownership()) {
        lost = true;
      } else if (!part.journal->may_leave(part, now_ns)) {
        if (renew(part, now_ns)) batch->sealed_ns = now_ns;
        return true;
      }
    }
    if (lost) batch->drop_lost([this](const ReplyAddress& address) { reply_lost(address); });
    if (!release_outputs(batch->outputs.records)) return false;
    deliver(batch->outputs.mail);
    for (const HeldOutputs::Records& records : batch->records) finish(records);
    held_.pop();
  }
  return true;
}

// Emits that nobody had acknowledged before a recovery leave before all newer ones. False while the
// producer has no room.
bool Lane::resend(std::int64_t now_ns) {
  do {
    if (!release_outputs(resent_)) return false;
    std::erase_if(surroundings_.lists[ShardList::resending], [&](const Shard* shard) {
      ShardJournal& journal = *shard->journal();
      return !shard->is_open() || (journal.may_speak(now_ns) && journal.emits().resend(resent_));
    });
  } while (!resent_.empty());
  return true;
}

bool Lane::renew(HeldOutputs::Part& part, std::int64_t now_ns) {
  if (!part.journal->renew(part, now_ns)) return false;
  log_->commit();
  part.journal->log_ownership().handed_over(now_ns);
  return true;
}

void Lane::finish(const HeldOutputs::Records& records) {
  const Origin& origin = origins_[records.origin];
  if (origin.partition == nullptr || origin.partition->origin != records.origin) return;
  const auto finished = origin.partition->ledger.acknowledge(records.first, records.count);
  origin.reader->finished(*origin.partition, RecordEnd::done, finished.done);
  origin.reader->finished(*origin.partition, RecordEnd::dead_letter, finished.dead_letters);
}

void Lane::reply_lost(const ReplyAddress& address) {
  EnvelopeParts parts;
  parts.kind = EnvelopeKind::reply;
  parts.reply_to = address;
  parts.status = SHOAL_STATUS_FAILED;
  parts.from_host = true;
  parts.body = to_bytes(std::string_view(
      "the shard lost its log before the turn counted: it may have taken effect, ask for the state"));
  mail_.add_reply(parts);
}

// Nothing of the shard leaves any more. Its entities are thrown away, and its records are read again if it
// gets its log back.
void Lane::revoke(Shard& shard, After after) {
  ShardJournal& journal = *shard.journal();
  if (journal.is_open()) show_closed(shard, 1);
  log_reads_.drop(journal.log_shard());
  journal.revoke();
  forget(shard);
  if (after == After::claim && !shards_.durable(shard).is_closing) {
    // The log opens these shards one after the other, so that the pause needs no chance in it.
    ShardTable::Durable& durable = shards_.durable(shard);
    const std::chrono::milliseconds pause(claim_pauses.pause_ms(++durable.claims_failed, 0));
    durable.claim_at_ns = steady_ns() + std::chrono::nanoseconds(pause).count();
    return surroundings_.lists.add(ShardList::to_claim, shard);
  }
  journal.log_ownership().give_up();
  take_up_waiting(shard);
}

// The log still is the shard's. It is closed, and claimed anew then: so nothing that was asked of it before
// is taken for what comes of the new claim.
void Lane::recreate(Shard& shard) {
  ShardJournal& journal = *shard.journal();
  if (!journal.is_open() && !journal.is_recovering()) return;
  if (journal.is_open()) show_closed(shard, 1);
  log_reads_.drop(journal.log_shard());
  journal.leave();
  forget(shard);
  if (!journal.give_back(steady_ns())) surroundings_.lists.add(ShardList::leaving, shard);
}

void Lane::forget(Shard& shard) {
  origins_.forget(shard.journal()->emits().origin());
  shard.journal()->emits().set_origin(0);
  stop_batch_of(shard);
  for_each_partition(shard, [this](const SourceReader&, LanePartition& partition) {
    origins_.forget(std::exchange(partition.origin, 0));
    // Records that were taken finish no more: nobody waits for them.
    partition.ledger = OffsetLedger(partition.ledger.committable());
    partition.retained_records = 0;
    partition.retained_bytes = 0;
  });
  throw_away(shard);
}

void Lane::throw_away(Shard& shard) {
  shard.throw_away([this](const Retained& retained) {
    if (retained.record() == nullptr)
      refuse(retained.envelope(), DeadLetterReason::shard_lost,
             "it waited for an entity of a shard that lost its log");
  });
}

void Lane::show_closed(const Shard& shard, std::int64_t change) {
  if (shards_.durable(shard).is_closing) return;  // it is not to have its log
  count(counters_.shards_closed, static_cast<std::uint64_t>(change));
  const auto& of_type = types_[shard.type_index().value].plan.counters;
  if (of_type) count(of_type->shards_closed, static_cast<std::uint64_t>(change));
}

void Lane::shard_closed(journal::LogShard shard) {
  log_reads_.drop(shard);
  Shard& closed = *shards_.find(shard);
  if (closed.journal()->is_given_up()) return;
  const bool claims_again = closed.journal()->log_ownership().is_leaving() && step() == LaneStep::runs &&
                            !shards_.durable(closed).is_closing;
  closed.journal()->log_ownership().closed();
  if (!claims_again) return;
  closed.journal()->revoke();
  claim(closed);
}

void Lane::disk_full(const std::string& message) {
  counters_.log_full.store(1, std::memory_order_relaxed);
  spdlog::error("lane {}: {}", options_.index.value, message);
}

void Lane::disk_has_room() {
  counters_.log_full.store(0, std::memory_order_relaxed);
  spdlog::info("lane {}: the journal has room again", options_.index.value);
}

// After the last turns: what they left counts and has gone, and the logs say that nobody answers for them
// here; and what Kafka has, if it says so soon, so that the next owner does not send it again.
void Lane::close_logs() {
  if (log_ == nullptr) return;
  const auto until = options_.clock.now() + last_count_timeout;
  const auto reports_until = options_.clock.now() + last_reports_timeout;
  for (Shard* shard : surroundings_.lists.take(ShardList::leaving))
    shard->journal()->log_ownership().closed();  // and does not say so
  commit_batch();
  const auto all_closed = [this] {
    return std::none_of(shards_.durable().begin(), shards_.durable().end(), [](const auto& entry) {
      const ShardJournal::Phase phase = entry.second.shard->journal()->phase();
      return phase == ShardJournal::Phase::open || phase == ShardJournal::Phase::closing;
    });
  };
  while (options_.clock.now() < until && !(held_.empty() && all_closed())) {
    acknowledge_reports();
    bool goes_on = log_->poll(*this);
    release_counted();
    if (held_.empty()) {
      const bool waits = options_.clock.now() < reports_until;
      for (const auto& [key, durable] : shards_.durable()) {
        const Shard* shard = durable.shard;
        if (!shard->is_open() || (waits && shard->journal()->emits().awaits_reports())) continue;
        shard->journal()->close(steady_ns());
        goes_on = true;
      }
    }
    if (!goes_on) wait(close_interval, WakeFor::no_messages);
  }
}

}  // namespace shoal::lanes
