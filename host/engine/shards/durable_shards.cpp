#include "host/engine/shards/durable_shards.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

#include "host/base/backoff.hpp"
#include "host/engine/inputs/crash_run.hpp"
#include "host/engine/inputs/transaction_events.hpp"
#include "host/engine/outputs/lane_checkpoints.hpp"
#include "host/engine/turns/dead_letter_record.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::engine {

namespace {

constexpr std::size_t records_per_clock_check = 32;  // during a replay
constexpr std::int64_t replay_slice_ns_max = 3'000'000;
constexpr std::int64_t lease_overlap_ns = 500'000'000;
constexpr Backoff claim_pauses{1'000, 60'000};
constexpr auto last_count_timeout = std::chrono::seconds(12);
// At shutdown there may be no next owner to send the last emits, and a first transaction can take seconds.
constexpr auto last_transaction_timeout = std::chrono::seconds(8);

void warn_of_newer_states(const Shard& shard) {
  const modules::EntityType& type = shard.generations().with_newest_state();
  const std::uint32_t version = shard.journal()->state_version();
  if (version <= type.behaviour.state_version()) return;
  spdlog::warn(
      "type {} shard {}: opening with state version {} in its log, but module {} {} reads only up to version "
      "{}: the input of entities with a newer state waits until the shard moves to a host with a newer "
      "module",
      type.name, shard.id().value, version, type.module_id, type.module_version,
      type.behaviour.state_version());
}

}  // namespace

void DurableShards::add(const LaneType& type, ShardId shard, const std::optional<journal::Decision>& decision,
                        std::uint32_t state_version, StoppedReaders readers) {
  SHOAL_ASSERT(ctx_.log != nullptr);
  const TypeNumber number = type.name->number;
  Shard& added = read_aheads_.hand_over({number, shard})
                     ? ctx_.shards.promote(number, shard)
                     : ctx_.shards.add(number, shard, ctx_.make_journal(type, shard), ctx_.steady_ns());
  added.journal()->assign(decision);
  if (decision) added.set_decision(stamp_of(decision->number));
  ctx_.shards.durable(added).state_version = state_version;
  ctx_.shards.durable(added).readers = std::move(readers);
  publish_closed(added, 1);
  if (!may_claim(added)) return ctx_.shared_state.lists.add(ShardList::to_claim, added);
  claim(added);
}

bool DurableShards::may_claim(const Shard& shard) const {
  return !shard.is_preparing() && have_ended(ctx_.shards.durable(shard).readers);
}

// The shard and its partitions get new origin numbers when the shard has recovered.
void DurableShards::claim(Shard& shard) {
  ShardJournal& journal = *shard.journal();
  std::size_t origins = 1;
  sources_.for_each_partition(shard, [&origins](const SourceReader&, const LanePartition&) { ++origins; });
  if (!ctx_.origins.has_capacity(origins)) {
    report_failure(
        shard,
        "the shard stays closed, because its worker thread has too many shards and partitions: increase "
        "node.lanes");
    return journal.log_ownership().give_up();
  }
  journal.emits().set_origin(ctx_.origins.add({nullptr, nullptr, &shard}));
  ctx_.shards.durable(shard).in_log = ShardTable::InLog::claimed;
  const journal::ReadFrom start =
      journal.has_read_ahead() ? journal::ReadFrom{} : shard.states().find_start();
  journal.claim(start.bookmark,
                journal.has_read_ahead() ? journal::Epoch{} : shard.states().oldest_needed_epoch());
  if (messages_.has_waiting(shard)) ctx_.log->prioritize(journal.log_shard());
}

bool DurableShards::poll() {
  if (ctx_.log == nullptr) return false;
  const std::int64_t now_ns = ctx_.steady_ns();
  ctx_.begin_turns(now_ns);
  std::erase_if(ctx_.shared_state.lists[ShardList::to_claim], [this, now_ns](Shard* shard) {
    const bool is_due = ctx_.shards.durable(*shard).claim_at_ns <= now_ns && may_claim(*shard);
    if (is_due) claim(*shard);
    return is_due;
  });
  std::erase_if(ctx_.shared_state.lists[ShardList::leaving],
                [now_ns](const Shard* shard) { return shard->journal()->give_back(now_ns); });
  polled_ns_ = now_ns;
  bool came = !unreplayed_.empty();
  // An ongoing replay gets as much time as the lane's other work has had, so that load can't starve it.
  const std::int64_t others_ns = came ? std::min(now_ns - replay_until_ns_, replay_slice_ns_max) : 0;
  replay_until_ns_ = now_ns + std::max(ctx_.options.replay_slice.count(), others_ns);
  replay();
  if (poll_log()) came = true;
  if (ctx_.store != nullptr && ctx_.store->poll(*this)) came = true;
  if (handle_transaction_events(ctx_)) came = true;
  if (open_due(now_ns)) came = true;
  if (std::exchange(has_crash_notes_, false)) submit_appended(ctx_, CommitWait::caller);
  if (came) outflow_.release();
  return came;
}

bool DurableShards::poll_log() {
  if (!ctx_.log->poll(*this)) return false;
  ctx_.pacer.log_progressed();
  return true;
}

void DurableShards::claimed(const journal::Claimed& outcome) {
  ++recovery_steps_;
  Shard& shard = ctx_.shards.at(outcome.shard);
  if (shard.journal()->has_read_ahead() && !shard.journal()->can_continue(outcome)) forget_read_ahead(shard);
  shard.journal()->claimed(outcome, ctx_.steady_ns());
  shard.states().open_store(outcome);
}

// Makes the recovery an ordinary one. Requires: the shard has not got its log yet.
void DurableShards::forget_read_ahead(Shard& shard) {
  ShardJournal& journal = *shard.journal();
  const bool is_claiming = journal.phase() == ShardJournal::Phase::claiming;
  journal.revoke();
  if (is_claiming) journal.log_ownership().claim();
  throw_away(shard);
}

void DurableShards::claim_refused(const journal::ClaimRefused& outcome) {
  Shard& shard = ctx_.shards.at(journal::LogShard{journal::type_number(outcome.type), outcome.shard});
  ctx_.shards.durable(shard).in_log = ShardTable::InLog::no;
  const bool is_taken = outcome.standing || outcome.reason == journal::ClaimRefusal::newer_claim;
  if (is_taken && hand_back(shard, outcome.standing, outcome.message)) return;
  const bool is_final =
      outcome.reason == journal::ClaimRefusal::newer_claim || outcome.reason == journal::ClaimRefusal::broken;
  report_failure(shard,
                 fmt::format("cannot claim the shard's log ({}): {}",
                             is_final ? "the shard stays closed on this host" : "retrying", outcome.message));
  ctx_.shards.durable(shard).is_damaged = outcome.reason == journal::ClaimRefusal::damaged;
  revoke(shard, is_final ? After::nothing : After::claim);
  if (outcome.reason != journal::ClaimRefusal::broken) return;
  ctx_.counters.log_broken.store(1, std::memory_order_relaxed);
  ctx_.report({ShardEvent::Kind::broken, shard.type_number(), shard.id()});
}

void DurableShards::read_chunk(const journal::ReadChunk& chunk) {
  unreplayed_.push_back({chunk, chunk.bytes});
  if (unreplayed_.size() == 1) replay();
}

void DurableShards::read_end(const journal::ReadEnd& outcome) {
  unreplayed_.push_back({{outcome.shard, {}}, {}, true});
  if (unreplayed_.size() == 1) replay();
}

// Replays the chunks that were read, in order, until the slice is over.
void DurableShards::replay() {
  while (!unreplayed_.empty()) {
    Unreplayed next = unreplayed_.front();
    unreplayed_.pop_front();
    ++recovery_steps_;
    Shard& shard = ctx_.shards.at(next.chunk.shard);
    if (next.is_end) {
      end_read(shard);
    } else if (!replay_records(shard, next.rest)) {
      return unreplayed_.push_front(next);
    } else if (shard.is_open()) {
      // While an open shard reloads entities, the store's next write may be waiting for the end of that
      // reload.
      ctx_.log->give_back(next.chunk);
    } else {
      outflow_.backlog().replayed(next.chunk);
    }
  }
}

// Consumes at least one record from `bytes`. Returns false if the slice ends first.
bool DurableShards::replay_records(Shard& shard, std::string_view& bytes) {
  // Once the entities have had their last turns, none is recreated.
  if (is_ending_) return true;
  const journal::LogShard log_shard = shard.journal()->log_shard();
  journal::EntityRecords* history = ctx_.log_reads.history_of(log_shard);
  for (std::size_t taken = 0;; ++taken) {
    if (taken % records_per_clock_check == 1 && ctx_.steady_ns() >= replay_until_ns_) return false;
    const auto bytes_of_record = journal::take_record(bytes);
    if (!bytes_of_record) break;
    if (history != nullptr) {
      history->record(log_shard, *bytes_of_record);
      continue;
    }
    if (!replay_record(shard, *bytes_of_record)) break;
  }
  return true;
}

// Returns false if the shard needs no more of this read.
bool DurableShards::replay_record(Shard& shard, std::string_view bytes) {
  ShardJournal& journal = *shard.journal();
  if (!shard.is_open() && !journal.is_recovering()) return false;
  const auto stored = decoder_.decode(bytes);
  if (!stored) return give_up_unreadable(shard, stored.error());
  if (journal.skips_to(stored.value()->header.sequence)) {
    recreate(shard);  // the skipped records may have erased entities
    return false;
  }
  if (!shard.is_open()) journal.read_through(*stored.value(), bytes.size());
  const auto joined = journal.joiner().add(*stored.value());
  if (!joined) return give_up_unreadable(shard, joined.error());
  const journal::Record* record = joined.value();
  if (record == nullptr) return true;
  if (!shard.is_open()) {
    journal.replayed(*record);
    if (is_log_too_new(shard)) return false;
    if (const auto* crashes = std::get_if<journal::Crashes>(&record->body))
      replay_crashes(ctx_, shard, *crashes);
  }
  shard.recovery().replay(ctx_.turn, *record);
  return true;
}

bool DurableShards::give_up_unreadable(Shard& shard, const Error& why) {
  report_failure(
      shard, "the shard stays closed, because its log holds a record that cannot be read: " + why.message);
  ctx_.shards.durable(shard).is_damaged = true;
  revoke(shard, After::nothing);
  return false;
}

// Discards the shard's chunks that have not been replayed.
void DurableShards::drop_reads(journal::LogShard shard) {
  ctx_.log_reads.drop(shard);
  std::erase_if(opening_, [shard](const auto& one) { return one.second == shard; });
  std::erase_if(unreplayed_, [this, shard](const Unreplayed& one) {
    if (one.chunk.shard != shard) return false;
    if (!one.is_end) ctx_.log->give_back(one.chunk);
    return true;
  });
}

void DurableShards::end_read(Shard& shard) {
  if (ctx_.log_reads.end(shard.journal()->log_shard())) return;
  shard.journal()->joiner().clear();
  if (shard.is_open()) return shard.recovery().reloaded(ctx_.turn);
  open_when_ready(shard);
}

// A replicated shard loads its feed in slices, and any shard may wait for a lease.
void DurableShards::open_when_ready(Shard& shard) {
  if (is_ending_ || !shard.journal()->is_recovering()) return;
  ++recovery_steps_;
  const std::int64_t now_ns = ctx_.steady_ns();
  if (shard.journal()->feed() != nullptr && !shard.load_feed(ctx_.turn)) {
    opening_.emplace(now_ns, shard.journal()->log_shard());
    return;
  }
  // The shard's turns overlap the end of the previous owner's lease, but their outputs wait for it in a
  // buffer that the running shards need too. Without a coordinator, all shards open together.
  const LogOwnership& ownership = shard.journal()->log_ownership();
  const std::int64_t open_ns = ownership.answers_from_ns() - lease_overlap_ns;
  const bool opens = shard.decision() == DecisionStamp{} || now_ns >= open_ns;
  if (!ownership.may_reply(now_ns))
    opening_.emplace(opens ? ownership.answers_from_ns() : open_ns, shard.journal()->log_shard());
  if (opens) open(shard);
}

// Continues with the shards that have read their logs, until the slice is over. Returns false if none is due.
bool DurableShards::open_due(std::int64_t now_ns) {
  if (opening_.empty()) return false;
  ++recovery_steps_;  // waiting for a lease is not a stall
  const auto is_due = [&] { return !opening_.empty() && opening_.begin()->first <= now_ns; };
  if (!is_due()) return false;
  do {
    open_when_ready(ctx_.shards.at(opening_.extract(opening_.begin()).value().second));
  } while (is_due() && ctx_.steady_ns() < replay_until_ns_);
  return true;
}

// The shard has replayed its whole log, so the work that waited for it may run.
void DurableShards::open(Shard& shard) {
  if (shard.flags().is_leaving) return;
  if (!shard.recovery().misplaced().empty()) {
    report_failure(shard, "the shard stays closed: " + shard.recovery().misplaced());
    ctx_.shards.durable(shard).is_damaged = true;
    revoke(shard, After::nothing);
    return sources_.align(shard);
  }
  if (!shard.recovery().has_found_all(ctx_.turn)) return;
  if (sources_.has_lost_log(shard)) {
    report_failure(shard,
                   "the shard stays closed, because its log is empty although its source was read before");
    ctx_.log->close(shard.journal()->log_shard());  // no lease was ever given on an empty log
    ctx_.shards.durable(shard).in_log = ShardTable::InLog::closing;
    ctx_.shards.durable(shard).is_damaged = true;
    return revoke(shard, After::nothing);
  }
  shard.journal()->recovered();
  shard.recover_ordered_asks();
  shard.tells().recover_forwards(shard.placement());
  if (TransactionalEmits& transactions = shard.journal()->transactions(); transactions.is_on()) {
    transactions.open(shard.type().log_name,
                      ctx_.shards.find(shard.type_number())->plan.placement->shard_count(),
                      shard.journal()->ownership());
  }
  shard.guard().restore_parked(shard.journal()->annotations().of(Annotations::Kind::parked));
  open_crash_log(ctx_, shard);
  if (shard.journal()->log_ownership().has_uncommitted()) has_crash_notes_ = true;
  warn_of_newer_states(shard);
  ctx_.shards.durable(shard).claims_failed = 0;
  ctx_.shards.durable(shard).is_damaged = false;
  ctx_.counters.shard_failures.clear(shard.journal()->log_shard());
  shard.wakeups().find_remembered(ctx_.turn);
  ctx_.shared_state.are_workers_due = true;
  for (const auto& [id, letter] : shard.journal()->emits().retained_letters())
    outflow_.messages().dead_letters().show(entry_of(letter.record));
  publish_closed(shard, -1);
  ctx_.shared_state.lists.add(ShardList::resending, shard);
  sources_.align(shard);
  messages_.take_up_waiting(shard);
  report_state_version(shard);
  ctx_.report({ShardEvent::Kind::opened, shard.type_number(), shard.id()});
}

void DurableShards::committed(const journal::Committed& outcome) {
  Shard& shard = ctx_.shards.at(outcome.shard);
  shard.journal()->committed(outcome.through);
  ctx_.pacer.committed(*shard.journal());
  report_state_version(shard);
}

// A newer module that has written nothing yet does not exclude older ones. Only an open shard knows its whole
// log, so only an open shard lowers the version.
void DurableShards::report_state_version(Shard& shard) {
  if (ctx_.options.hosts == nullptr) return;
  const std::uint32_t version = shard.journal()->state_version();
  std::uint32_t& known = ctx_.shards.durable(shard).state_version;
  if (version == known || (version < known && !shard.is_open())) return;
  known = version;
  ctx_.report({ShardEvent::Kind::state_version, shard.type_number(), shard.id(), std::nullopt, version});
}

// The shard then waits for the command to close, since another member may be able to read its log. On a
// standalone host, or if the coordinator chose this host although it knew the version, the recovery
// continues, and the input of the entities that the module cannot read waits.
bool DurableShards::is_log_too_new(Shard& shard) {
  if (ctx_.options.hosts == nullptr) return false;
  const modules::EntityType& type = shard.generations().with_newest_state();
  const std::uint32_t version = shard.journal()->state_version();
  if (version <= std::max(type.behaviour.state_version(), ctx_.shards.durable(shard).state_version))
    return false;
  spdlog::warn(
      "type {} shard {}: its log has state version {}, but module {} {} reads only up to version {}: the "
      "shard moves to a member with a newer module, or reopens here if there is none",
      type.name, shard.id().value, version, type.module_id, type.module_version,
      type.behaviour.state_version());
  ctx_.shards.durable(shard).is_taken = true;
  revoke(shard, After::nothing);
  report_state_version(shard);
  return true;
}

void DurableShards::failed(const journal::Failed& outcome) {
  Shard& shard = ctx_.shards.at(outcome.shard);
  ctx_.shards.durable(shard).in_log = ShardTable::InLog::no;
  // The host that has taken the log has a newer decision than this one could make.
  const bool is_taken = outcome.reason == journal::LogFailure::newer_claim;
  if (is_taken && hand_back(shard, std::nullopt, outcome.message)) return;
  report_failure(shard,
                 fmt::format("this host can no longer write the shard's log ({}): {}",
                             is_taken ? "the shard stays closed on this host" : "claiming the log again",
                             outcome.message));
  ctx_.shards.durable(shard).is_damaged = outcome.reason == journal::LogFailure::damaged;
  revoke(shard, is_taken ? After::nothing : After::claim);
}

// In a cluster, the coordinator decides what happens to a shard whose log another host has claimed. Returns
// false on a standalone host.
bool DurableShards::hand_back(Shard& shard, const std::optional<journal::Decision>& standing,
                              const std::string& why) {
  if (ctx_.options.hosts == nullptr) return false;
  spdlog::warn(
      "type {} shard {}: another host has claimed its log, so the coordinator decides where it runs: {}",
      shard.type().name, shard.id().value, why);
  ctx_.shards.durable(shard).is_taken = true;
  if (RemoteRouter* remote = outflow_.messages().remote())
    remote->on_fenced({shard.type_number(), shard.id()}, shard.decision());
  revoke(shard, After::nothing);
  ctx_.report({ShardEvent::Kind::taken, shard.type_number(), shard.id(), standing});
  return true;
}

// The shard releases no more outputs. Its entities are discarded, and its records are read again if it
// regains its log.
void DurableShards::revoke(Shard& shard, After after) {
  ShardJournal& journal = *shard.journal();
  if (journal.is_open()) publish_closed(shard, 1);
  drop_reads(journal.log_shard());
  journal.revoke();
  forget(shard);
  if (after == After::claim && !shard.flags().is_leaving) {
    // The log opens these shards one after the other, so the back-off needs no jitter.
    ShardTable::Durable& durable = ctx_.shards.durable(shard);
    const std::chrono::milliseconds pause(claim_pauses.pause_ms(++durable.claims_failed, 0));
    durable.claim_at_ns = ctx_.steady_ns() + std::chrono::nanoseconds(pause).count();
    return ctx_.shared_state.lists.add(ShardList::to_claim, shard);
  }
  journal.log_ownership().give_up();
  messages_.take_up_waiting(shard);
}

// The shard still owns the log. It closes it and claims it again, so that no earlier request is mistaken for
// a result of the new claim.
void DurableShards::recreate(Shard& shard) {
  ShardJournal& journal = *shard.journal();
  if (!journal.is_open() && !journal.is_recovering()) return;
  if (journal.is_open()) publish_closed(shard, 1);
  drop_reads(journal.log_shard());
  journal.leave();
  forget(shard);
  if (!journal.give_back(ctx_.steady_ns())) ctx_.shared_state.lists.add(ShardList::leaving, shard);
}

void DurableShards::forget(Shard& shard) {
  ctx_.origins.forget(shard.journal()->emits().origin());
  shard.journal()->emits().set_origin(0);
  records_.abandon(shard);
  sources_.forget_unfinished(shard);
  throw_away(shard);
}

void DurableShards::throw_away(Shard& shard) {
  shard.throw_away([this](const Input& input) {
    outflow_.messages().refuse(input, DeadLetterReason::shard_lost,
                               "the shard lost its log while the message was waiting for its entity");
  });
}

// The health check shows the reason until the shard opens or starts closing.
void DurableShards::report_failure(const Shard& shard, const std::string& reason) {
  std::string text = fmt::format("type {} shard {}: {}", shard.type().name, shard.id().value, reason);
  spdlog::error("{}", text);
  if (!shard.flags().is_leaving)
    ctx_.counters.shard_failures.set(shard.journal()->log_shard(), std::move(text));
}

void DurableShards::publish_closed(const Shard& shard, std::int64_t change) {
  if (shard.flags().is_leaving) return;  // it must not claim its log
  count(ctx_.counters.shards_closed, static_cast<std::uint64_t>(change));
  const auto& of_type = ctx_.shards.find(shard.type_number())->plan.counters;
  if (of_type) count(of_type->shards_closed, static_cast<std::uint64_t>(change));
}

void DurableShards::stop_opening() {
  is_ending_ = true;
  for (const auto& [key, durable] : ctx_.shards.durable()) drop_reads(key);
}

void DurableShards::begin_close(Shard& shard) {
  if (!shard.is_open()) publish_closed(shard, -1);
  shard.flags().is_leaving = true;
  ctx_.counters.shard_failures.clear(shard.journal()->log_shard());
  shard.journal()->schedule().intervals = {};
  ctx_.pacer.add(*shard.journal(), CommitWait::caller);
  shard.journal()->transactions().expedite();
  std::erase(ctx_.shared_state.lists[ShardList::to_claim], &shard);
  messages_.take_up_waiting(shard);
}

bool DurableShards::close_log(Shard& shard, std::int64_t now_ns) {
  ShardJournal& journal = *shard.journal();
  ShardTable::InLog& in_log = ctx_.shards.durable(shard).in_log;
  if (journal.is_recovering()) {
    recreate(shard);
  } else if (journal.is_open()) {
    if (journal.may_reply(now_ns) && !ctx_.held.has_part_of(journal)) journal.close(now_ns);
  } else if (journal.is_given_up() && in_log == ShardTable::InLog::claimed && journal.may_reply(now_ns)) {
    ctx_.log->close(journal.log_shard());
    in_log = ShardTable::InLog::closing;
  }
  return in_log == ShardTable::InLog::no;
}

void DurableShards::shard_closed(journal::LogShard shard) {
  drop_reads(shard);
  Shard& closed = ctx_.shards.at(shard);
  ctx_.shards.durable(closed).in_log = ShardTable::InLog::no;
  if (closed.journal()->is_given_up()) return;
  const bool claims_again =
      closed.journal()->log_ownership().is_leaving() && !is_ending_ && !closed.flags().is_leaving;
  closed.journal()->log_ownership().closed();
  if (!claims_again) return;
  closed.journal()->revoke();
  claim(closed);
}

// The logs close once the last turns' effects are committed and released. Closing ends their leases.
void DurableShards::close_logs(const std::function<void()>& wait) {
  if (ctx_.log == nullptr) return;
  const auto until = ctx_.options.clock.now() + last_count_timeout;
  const auto began = until - last_count_timeout;
  for (Shard* shard : ctx_.shared_state.lists.take(ShardList::leaving))
    shard->journal()->log_ownership().closed();  // without a `closed` record
  const auto all_closed = [this] {
    return std::none_of(ctx_.shards.durable().begin(), ctx_.shards.durable().end(), [](const auto& entry) {
      const ShardJournal::Phase phase = entry.second.shard->journal()->phase();
      return phase == ShardJournal::Phase::open || phase == ShardJournal::Phase::closing;
    });
  };
  while (ctx_.options.clock.now() < until && !(ctx_.held.empty() && all_closed())) {
    outflow_.outputs().take_reports();
    bool goes_on = poll_log();
    goes_on |= handle_transaction_events(ctx_);
    outflow_.batches().submit();
    outflow_.batches().release_committed();
    if (ctx_.held.empty()) {
      const auto waited = ctx_.options.clock.now() - began;
      for (const auto& [key, durable] : ctx_.shards.durable()) {
        const Shard* shard = durable.shard;
        if (!shard->is_open()) continue;
        TransactionalEmits& transactions = shard->journal()->transactions();
        transactions.expedite();
        if (waited < (transactions.is_committing() ? last_transaction_timeout : last_reports_timeout) &&
            shard->journal()->emits().awaits_reports())
          continue;
        shard->journal()->close(ctx_.steady_ns());
        goes_on = true;
      }
    }
    if (!goes_on) wait();
  }
}

void DurableShards::disk_full(const std::string& message) {
  ctx_.counters.log_full_cause.show(message);
  ctx_.counters.log_full.store(1, std::memory_order_relaxed);
  spdlog::error("lane {}: {}", ctx_.options.index.value, message);
}

void DurableShards::disk_has_space() {
  ctx_.counters.log_full.store(0, std::memory_order_relaxed);
  spdlog::info("lane {}: the journal accepts writes again", ctx_.options.index.value);
}

// Returns null if the result is for an earlier stay of the shard.
Shard* DurableShards::shard_in_store(const journal::StoreShard& of) const {
  Shard* shard = ctx_.shards.find(of.shard);
  if (shard == nullptr) shard = read_aheads_.find(of.shard);
  return shard == nullptr || shard->journal()->ownership() != of.ownership ? nullptr : shard;
}

void DurableShards::store_opened(const journal::StoreOpened& outcome) {
  Shard* shard = shard_in_store(outcome.of);
  if (shard == nullptr) return;
  // In a cluster that is usual for a shard that comes back.
  const bool is_expected = outcome.was_outdated && ctx_.options.hosts != nullptr;
  if (!outcome.dropped.empty() && !is_expected) {
    ctx_.counters.store_rebuilds.fetch_add(1, std::memory_order_relaxed);
    spdlog::warn("type {} shard {}: rebuilding the shard's state store from its log: {}", shard->type().name,
                 outcome.of.shard.shard.value, outcome.dropped);
  }
  shard->states().store_opened(outcome.mark);
  // A reader that has begun at the dropped mark starts over, which is no further failure.
  if (!outcome.mark && shard->journal()->store().has_failed())
    read_aheads_.store_failed({outcome.of, "it no longer matches the log"});
}

void DurableShards::states_written(const journal::StatesWritten& outcome) {
  if (Shard* shard = shard_in_store(outcome.of)) outflow_.backlog().written(*shard, outcome.number);
  outflow_.backlog().release_chunks();
}

void DurableShards::states_read(const journal::StatesRead& outcome) {
  if (Shard* shard = shard_in_store(outcome.of)) shard->states_fetched(ctx_.turn, outcome);
}

void DurableShards::states_walked(const journal::StatesWalked& outcome) {
  if (Shard* shard = shard_in_store(outcome.of)) shard->checkpoint().states_walked(outcome);
}

void DurableShards::store_closed(const journal::StoreClosed& outcome) {
  if (read_aheads_.store_closed(outcome)) return;
  if (const Shard* shard = ctx_.shards.find(outcome.of.shard))
    ctx_.shards.durable(*shard).is_store_closed = true;
}

// The log has everything that the store had.
void DurableShards::store_failed(const journal::StoreFailed& outcome) {
  Shard* shard = shard_in_store(outcome.of);
  if (shard == nullptr) return;
  ctx_.counters.store_rebuilds.fetch_add(1, std::memory_order_relaxed);
  const std::string reason = "rebuilding the shard's state store from its log: " + outcome.message;
  // A shard that only reads ahead is not closed by this.
  if (ctx_.shards.find(outcome.of.shard) == shard) {
    report_failure(*shard, reason);
  } else {
    spdlog::error("type {} shard {}: {}", shard->type().name, shard->id().value, reason);
  }
  if (read_aheads_.store_failed(outcome)) return;
  const ShardJournal& journal = *shard->journal();
  if (journal.is_reading_ahead() || journal.phase() == ShardJournal::Phase::claiming)
    return forget_read_ahead(*shard);
  recreate(*shard);
}

}  // namespace shoal::engine
