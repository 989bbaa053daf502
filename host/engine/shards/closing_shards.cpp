#include "host/engine/shards/closing_shards.hpp"

#include <algorithm>
#include <utility>

namespace shoal::engine {

namespace {

constexpr std::size_t asks_at_once = 1'024;

// In a cluster the records have half of the handover's time. The last quarter is for the last turns and the
// log.
std::chrono::milliseconds commit_limit(const LaneOptions& options) {
  if (!options.hosts) return last_commit_timeout;
  return std::min<std::chrono::milliseconds>(last_commit_timeout, options.handover_timeout / 4);
}

}  // namespace

void ClosingShards::close(Shard& shard, std::chrono::milliseconds limit, OnShardClosed done) {
  sources_.for_each_partition(
      shard, [](const SourceReader&, LanePartition& partition) { partition.begin_to_leave(); });
  // All of the shard's senders wait while it moves, so the rest of a batch is left to the next home.
  records_.abandon(shard);
  shard.leave_held_records();
  if (shard.is_durable()) durable_.begin_close(shard);
  if (Worker* worker = shard.worker()) worker->retire();
  const Clock::time_point now = ctx_.options.clock.now();
  const Clock::time_point transaction_until = now + ctx_.options.handover_timeout * 3 / 4;
  closing_.push_back({&shard,
                      CloseStep::finish,
                      now + limit,
                      now + last_replies_timeout,
                      transaction_until,
                      0,
                      0,
                      std::move(done),
                      {}});
}

void ClosingShards::stop_at_shutdown(Shard& shard) {
  shard.stop_all(ctx_.turn, [this](const Input& input) {
    if (input.message() != nullptr && input.message()->is_plain_tell())
      outflow_.messages().refuse(input, DeadLetterReason::shard_lost,
                                 "the host shut down while the message was waiting for its entity");
  });
}

bool ClosingShards::run_slice() {
  slice_until_ns_ = ctx_.steady_ns() + slice_ns;
  bool went_on = false;
  for (auto closing = closing_.begin(); closing != closing_.end(); ++closing) {
    while (do_step(*closing)) {
      closing->step = static_cast<CloseStep>(static_cast<std::uint8_t>(closing->step) + 1);
      went_on = true;
    }
    if (closing->step == CloseStep::gone) {
      Closing gone = std::move(*closing);
      closing_.erase(closing);
      remove(*gone.shard);
      if (closing_.empty()) free_removed();
      gone.done(std::move(gone.closed));
      return true;
    }
    if (!has_time()) {
      std::rotate(closing_.begin(), closing + 1, closing_.end());  // the next slice begins with the others
      return true;
    }
  }
  if (!ctx_.shards.has_removed()) return went_on;
  free_removed();
  return true;
}

void ClosingShards::free_removed() {
  ctx_.shards.free_removed(ctx_.turn, [this] { return has_time(); });
}

// Runs the shard's current step, or a part of it. Returns true when the step is complete.
bool ClosingShards::do_step(Closing& closing) {
  Shard& shard = *closing.shard;
  ctx_.shards.use(shard);
  const Clock::time_point now = ctx_.options.clock.now();
  const bool is_late = now >= closing.until;
  switch (closing.step) {
    case CloseStep::finish:
      return is_late || shard.is_suspended() ||
             (sources_.has_finished(shard) && (shard.asks_at_risk() == 0 || now >= closing.replies_until));
    case CloseStep::message:
      if (!is_late && !send_stop_messages(shard)) return false;
      closing.until = now + commit_limit(ctx_.options);
      return true;
    case CloseStep::commit:
      if (!sources_.commit(shard) && !is_late) return false;
      closing.closed.sources = sources_.give_back(shard);
      closing.replies_until = now + last_replies_timeout;
      return true;
    case CloseStep::replies:
      if (!end_asks(closing, now)) return false;
      shard.states().stop_retaining();
      shard.begin_stop(SHOAL_STOP_REASON_SHUTDOWN, [this, &shard](const Input& input) {
        outflow_.messages().refuse(input, DeadLetterReason::no_shard, why_closing);
        if (input.is_for<OpenAsk>() && !shard.is_durable())
          outflow_.messages().report(shard, input, DeadLetterReason::no_shard, why_closing);
      });
      return true;
    case CloseStep::stop:
      closing.until = now + last_reports_timeout;
      return stop_entities(shard);
    case CloseStep::count:
      return !shard.is_durable() || (!ctx_.held.has_part_of(*shard.journal()) && !awaits_emits(closing, now));
    case CloseStep::log:
      if (!shard.is_durable()) return true;
      if (!durable_.close_log(shard, ctx_.steady_ns()) || ctx_.held.has_part_of(*shard.journal()))
        return false;
      if (shard.states().ledger().has_store()) shard.states().close_store();
      return true;
    case CloseStep::store:
      if (shard.entity_count() > 0 && !stop_entities(shard)) return false;
      return !shard.is_durable() || !shard.states().ledger().has_store() ||
             ctx_.shards.durable(shard).is_store_closed;
    case CloseStep::asks:
      if (!forget_asks(closing)) return false;
      replies_.abandon_ordered(shard);
      return true;
    case CloseStep::gone:
      break;
  }
  return false;
}

// If a transaction is still open when the log closes, the shard's next home fences this host's producer, and
// so aborts the transaction of all its other shards.
bool ClosingShards::awaits_emits(const Closing& closing, Clock::time_point now) {
  ShardJournal& journal = *closing.shard->journal();
  return journal.emits().awaits_reports() &&
         (now < closing.until || (journal.transactions().is_committing() && now < closing.transaction_until));
}

// The partitions are released, so a record whose ask ends here is read again. A blocking turn takes a while
// to come back.
bool ClosingShards::end_asks(Closing& closing, Clock::time_point now) {
  const Shard& shard = *closing.shard;
  if (shard.is_durable() || shard.is_suspended()) return true;
  while (closing.cut_offs < cut_offs_max && replies_.cut_off(shard)) ++closing.cut_offs;
  return shard.asks_at_risk() == 0 || now >= closing.replies_until ||
         (closing.cut_offs == cut_offs_max && !shard.blocks());
}

bool ClosingShards::send_stop_messages(Shard& shard) {
  const Outflow::Turns turns(outflow_);
  return shard.send_stop_messages(ctx_.turn, [this] { return may_run_turn(); });
}

// The remaining entities still run turns between two slices, and the asks of those turns need a reply too.
bool ClosingShards::stop_entities(Shard& shard) {
  if (!shard.is_suspended() && !shard.blocks()) {
    for (std::uint32_t round = 0; round < cut_offs_max && replies_.cut_off(shard); ++round) continue;
  }
  const Outflow::Turns turns(outflow_);
  return shard.stop_for_handover(ctx_.turn, [this] { return may_run_turn(); });
}

bool ClosingShards::forget_asks(Closing& closing) {
  AskTable& asks = outflow_.messages().asks();
  for (; closing.next_ask < asks.slot_count(); closing.next_ask += asks_at_once) {
    if (!has_time()) return false;
    const Shard& shard = *closing.shard;
    for (const Ask& ask : asks.close_of(shard.type_number(), shard.id(), closing.next_ask, asks_at_once)) {
      ctx_.shared_state.timers.cancel(ask.deadline);
      if (!shard.is_durable()) replies_.abandon(shard, ask);
    }
  }
  return true;
}

void ClosingShards::remove(Shard& shard) {
  if (ShardJournal* journal = shard.journal()) {
    ctx_.log_reads.drop(journal->log_shard());
    ctx_.origins.forget(journal->emits().origin());
    ctx_.pacer.forget(*journal);
    journal->transactions().clear();
  }
  ctx_.tell_holds.forget(shard);
  ctx_.shards.remove(shard);
}

void ClosingShards::lane_ended() {
  for (Closing& closing : std::exchange(closing_, {})) closing.done(std::move(closing.closed));
}

}  // namespace shoal::engine
