#include "host/engine/outputs/durable_batches.hpp"

#include <algorithm>
#include <span>
#include <utility>

#include "host/engine/context/beat.hpp"

namespace shoal::engine {

namespace {

constexpr std::size_t held_batches_max = 1'024;
constexpr std::size_t held_parts_max = 65'536;

}  // namespace

void DurableBatches::submit() {
  acknowledge_tells();
  if (!ctx_.held.open().empty()) {
    for (Part& part : ctx_.held.open().parts) {
      if (part.has_turns && !part.is_lost()) part.journal->batch_ended(part);
    }
    ctx_.held.seal(ctx_.shared_state.outputs, [this](const Part& part) {
      const CommitWait wait = part.wait();
      if (wait == CommitWait::caller) note_waiter(ctx_, part.journal->log_shard().type);
      if (part.journal->has_unsubmitted())
        ctx_.pacer.add(*part.journal, ctx_.pacer.is_pacing() ? wait : CommitWait::caller);
    });
    if (ctx_.uses_transactions) ctx_.pacer.expect_transaction(ctx_.transactions.port->next_transaction_ns());
    messages_.share_ask_capacity();
  }
  // Pacing must never be the cause of back-pressure.
  if (ctx_.pacer.is_pacing() && (is_above(2) || backlog_.is_full() || ctx_.is_draining())) ctx_.pacer.hurry();
  ctx_.pacer.submit_due();
  serve_states();
}

bool DurableBatches::release_committed() {
  if (ctx_.held.listed().empty() && ctx_.shared_state.lists[ShardList::resending].empty() && resent_.empty())
    return true;
  now_ = ctx_.options.clock.read_all();
  if (!resend()) return false;
  bool is_producer_full = false;
  std::erase_if(ctx_.held.listed(), [&](ShardJournal* journal) {
    const Obstacle obstacle = release(*journal);
    is_producer_full |= obstacle == Obstacle::producer;
    journal->held().is_listed = obstacle != Obstacle::commit;  // a commit lists the shard again
    return obstacle == Obstacle::commit;
  });
  if (std::exchange(routed_bytes_, 0) != 0) messages_.deliver();
  ctx_.pacer.submit_due();
  return !is_producer_full;
}

// A part that has waited for the producer is checked again: the lease may have expired, or the log been lost.
DurableBatches::Obstacle DurableBatches::release(ShardJournal& journal) {
  HeldOutputs::Queue& queue = journal.held();
  const bool takes_records = ctx_.transactions.backlog_bytes < ctx_.options.uncommitted_bytes_max;
  bool is_producer_full = false;
  std::size_t parts = 0;
  std::size_t runs = 0;
  for (Part& part : queue.parts) {
    if (part.is_lost()) {
      drop(part);
    } else {
      if (part.has_turns && !journal.may_leave(part, now_)) break;
      is_producer_full = (part.has_records() && !takes_records) || !send(part);
      if (is_producer_full) break;
    }
    for (const HeldOutputs::Records& records : std::span(queue.records).subspan(runs, part.runs))
      finish(records);
    runs += part.runs;
    ++parts;
  }
  ctx_.held.pop(queue, parts);
  if (is_producer_full) return Obstacle::producer;
  // Only now are the emits of each log record complete, and they must share a transaction.
  journal.transactions().submit();
  if (queue.parts.empty() || journal.committed() < queue.parts.front().needs) return Obstacle::commit;
  if (!journal.may_reply(now_.steady_ns)) return Obstacle::earlier_lease;
  renew_lease(journal);
  return Obstacle::commit;
}

// The first part lacks only a lease. One commit proves the ownership for all parts that need it.
void DurableBatches::renew_lease(ShardJournal& journal) const {
  journal.renew();
  for (Part& part : journal.held().parts) {
    if (!part.appended) part.needs = journal.appended();
    part.appended = true;
    ctx_.pacer.add(journal, part.wait());
  }
}

// Returns false if the producer is full. The next call then continues with the record that it has refused.
bool DurableBatches::send(Part& part) {
  if (part.batch == nullptr) return true;
  Outputs& outputs = part.batch->outputs;
  for (std::size_t& at = part.begin.records.records; at < part.end.records.records; ++at) {
    if (!outputs_.send(outputs.records.record_at(at))) return false;
  }
  const std::size_t bytes = part.end.outgoing.envelope_bytes - part.begin.outgoing.envelope_bytes;
  if (bytes == 0) return true;
  if (routed_bytes_ >= release_bytes) {
    messages_.deliver();
    routed_bytes_ = 0;
  }
  messages_.route(outputs.outgoing, part.begin.outgoing, part.end.outgoing);
  routed_bytes_ += bytes;
  return true;
}

void DurableBatches::drop(const Part& part) {
  const std::uint64_t tells = part.drop([this](const ReplyAddress& asker) {
    add_host_reply(ctx_.outgoing(), asker, SHOAL_STATUS_IN_DOUBT,
                   "the shard lost its log before the turn was committed: it may have taken effect");
  });
  if (RemoteRouter* remote = messages_.remote())
    remote->count_in_doubt(tells, "were handled or sent by a shard that then lost its log");
}

void DurableBatches::finish(const HeldOutputs::Records& records) const {
  const Origin& origin = ctx_.origins[records.origin];
  if (origin.partition == nullptr || origin.partition->origin() != records.origin) return;
  const auto finished = origin.partition->ledger().acknowledge(records.first, records.count);
  origin.reader->finished(*origin.partition, RecordEnd::done, finished.done);
  origin.reader->finished(*origin.partition, RecordEnd::dead_letter, finished.dead_letters);
}

// Acknowledgements of reliable tells are released with the batch that ran the tells.
void DurableBatches::acknowledge_tells() {
  for (Shard* shard : ctx_.shared_state.lists.take(ShardList::acknowledging)) {
    shard->journal()->tells().end_acknowledging();
    if (shard->is_open())
      shard->journal()->acknowledge_tells(unawaited_s(ctx_, *ctx_.shards.find(shard->type_number())));
  }
}

// Stamps the states of passivated entities with their records' sequence, and requests the wanted ones.
void DurableBatches::serve_states() {
  ShardLists& lists = ctx_.shared_state.lists;
  for (Shard* shard : lists.take(ShardList::to_stamp)) shard->states().stamp();
  for (Shard* shard : lists.take(ShardList::to_fetch)) shard->states().fetch();
  for (Shard* shard : lists.take(ShardList::to_reload)) {
    if (!shard->is_open() || !shard->reloads().is_due()) continue;
    journal::ReadFrom from = shard->reloads().start();
    ctx_.log_reads.begin_reload(shard->journal()->log_shard());
    ctx_.pacer.submit_now(*shard->journal());
    ctx_.log->read(shard->journal()->log_shard(), std::move(from));
  }
}

// Emits that were unacknowledged before a recovery are sent before all newer ones. Returns false while the
// producer is full.
bool DurableBatches::resend() {
  do {
    if (!outputs_.send(resent_)) return false;
    std::erase_if(ctx_.shared_state.lists[ShardList::resending], [this](const Shard* shard) {
      ShardJournal& journal = *shard->journal();
      return !shard->is_open() || (journal.may_reply(now_.steady_ns) && resend(journal));
    });
  } while (!resent_.empty());
  return true;
}

// The emits of a log record must be submitted for a transaction together, so none may be left in `resent_`.
bool DurableBatches::resend(ShardJournal& journal) {
  if (!journal.transactions().is_on()) return journal.emits().resend(resent_);
  Outbox recovered(SIZE_MAX);
  journal.emits().resend(recovered);
  outputs_.send(recovered);
  journal.transactions().submit();
  return true;
}

// Whether one of the limits, divided by `divisor`, is reached.
bool DurableBatches::is_above(std::size_t divisor) const {
  return ctx_.held.bytes() * divisor >= ctx_.options.held_bytes_max ||
         ctx_.held.batches() * divisor >= held_batches_max || ctx_.held.parts() * divisor >= held_parts_max ||
         !ctx_.log->has_capacity();
}

std::int64_t DurableBatches::delay_ns(std::int64_t at_ns) const {
  std::int64_t oldest_ns = at_ns;
  ctx_.shards.for_each_awake_durable([&oldest_ns](const Shard& shard) {
    oldest_ns = std::min(oldest_ns, shard.journal()->log_ownership().in_flight_since_ns());
  });
  return at_ns - oldest_ns;
}

}  // namespace shoal::engine
