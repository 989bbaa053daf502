#include "host/transactions/transaction_protocol.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <span>

#include "host/base/backoff.hpp"
#include "journal/hex.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::transactions {

namespace {

using journal::Sequence;
using Event = engine::TransactionEvent;

constexpr std::int64_t ns_per_ms = 1'000'000;
constexpr engine::Backoff producer_pauses{100, 2'000};
// A single failure is routine: it happens whenever the next home of one of the shards fences this host.
constexpr std::uint32_t producer_failures_tolerated = 1;
constexpr std::size_t fenced_ids_max = 16;
constexpr std::int64_t floors_pause_ns = 1'000 * ns_per_ms;
// An idle shard seldom needs a search, so its floors may lag by this multiple.
constexpr std::int64_t idle_floors_factor = 50;

engine::FaultyEmit find_faulty(const Transaction& request, const Outcome& outcome) {
  if (outcome.refusals.size() > 1 || (outcome.has_begun && !request.is_probe)) return {};
  const Refusal& refusal = outcome.refusals.front();
  for (const auto& [batch, first, end] :
       std::ranges::find(request.parts, refusal.stream, &Transaction::Part::stream)->slices) {
    if (refusal.at < end && batch->sequences[refusal.at] == refusal.sequence)
      return {batch, refusal.at, !outcome.has_begun};
  }
  return {};
}

std::string why_beyond_log(const engine::EmitStream& stream, const MarkPlace& place, Sequence mark) {
  return fmt::format(
      "Kafka has committed its outputs up to log record {}, but this log has sent none beyond {}, so the "
      "journal was restored from a backup, or another host uses a copy of it; if no such host is running, "
      "send all outputs that the log has not noted as done, which may repeat some, with: "
      "kafka-consumer-groups.sh --group {} --topic {}:{} --reset-offsets --to-offset 0 --execute",
      mark.value, stream.mark_max.value, place.group, place.topic, stream.id.shard.shard.value);
}

std::string why_out_of_date(const engine::EmitStream& stream, const MarkPlace& place) {
  return fmt::format(
      "group {} has lost the output position that tells whether its last transaction was committed; if that "
      "lasts, restart the broker that coordinates the group; if its offsets were deleted or have expired, "
      "apply types.{}.outputs = \"at_least_once\" until the outputs are sent, which may repeat some",
      place.group, stream.type);
}

std::string why_sent_again(const engine::EmitStream& stream, std::ptrdiff_t count) {
  return fmt::format("type {} shard {}: Kafka has aborted {} outputs after their commit; sending them again",
                     stream.type, stream.id.shard.shard.value, count);
}

}  // namespace

// --- The lanes' calls

// The group's name contains the journal's id, so that a new journal never sees the marks of an old one.
void TransactionProtocol::open(engine::EmitStream stream) {
  const std::string journal = journal::hex(std::span(stream.journal).first(stream.journal.size() / 2));
  MarkPlace place{mark_group_prefix(options_.prefix) + journal, options_.prefix + stream.type};
  const journal::LogShard shard = stream.id.shard;
  Stream opened{.place = std::move(place),
                .log_name = fmt::format("{}/{}/{}", journal, stream.type, shard.shard.value),
                .floors = decode_offsets(std::exchange(stream.floors, {})),
                .committed = stream.mark_min,
                .confirmed = stream.mark_min,
                .needs_search = !stream.unfenced.empty()};
  opened.spec = std::move(stream);
  streams_.insert_or_assign(shard, std::move(opened));
  has_news_ = true;
}

void TransactionProtocol::producer_logged(const engine::EmitStreamId& id,
                                          const std::string& transactional_id) {
  Stream* stream = find(id);
  if (stream == nullptr || transactional_id != stream->logging.first) return;
  stream->logged = stream->logging;
  stream->awaits_log = false;
  log_producer(*stream, Floors::keep);
  has_news_ = true;
}

void TransactionProtocol::ownership_proven(const engine::EmitStreamId& id) {
  Stream* stream = find(id);
  if (stream == nullptr) return;
  const Sequence mark = std::exchange(stream->foreign_mark, std::nullopt).value();
  stream->spec.mark_min = {};
  stream->floors = nullptr;
  set_reason(*stream, stream->recovery, why_beyond_log(stream->spec, stream->place, mark));
  notify_streams();
  has_news_ = true;
}

void TransactionProtocol::submit(const engine::EmitStreamId& id,
                                 std::shared_ptr<const engine::EmitBatch> batch) {
  Stream* stream = find(id);
  if (stream == nullptr) return;
  queued_bytes_ += batch->bytes();
  if (stream->batches.empty() || queued_bytes_ >= options_.transaction_bytes) has_news_ = true;
  stream->bytes += batch->bytes();
  stream->batches.push_back(std::move(batch));
  // Recovered emits may arrive after the mark has been read.
  if (!stream->mark || stream->batches.back()->sequences.front() > *stream->mark) return;
  stream->advance(*stream->mark);
  confirm(*stream, stream->confirmed);
}

void TransactionProtocol::resubmit(const engine::EmitStreamId& id,
                                   std::vector<std::shared_ptr<const engine::EmitBatch>> batches) {
  Stream* stream = find(id);
  if (stream == nullptr) return;
  stream->sent.clear();
  stream->batches.assign(batches.begin(), batches.end());
  stream->bytes = 0;
  for (const auto& batch : batches) stream->bytes += batch->bytes();
  // The stall lasts until a commit, unless nothing is left to send.
  stream->refusal = {.reason = stream->refusal.reason};
  if (stream->mark) {
    stream->advance(*stream->mark);
    confirm(*stream, stream->confirmed);
  }
  notify_streams();
  has_news_ = true;
}

void TransactionProtocol::expedite(const engine::EmitStreamId& id) {
  if (Stream* stream = find(id)) stream->is_expedited = true;
  has_news_ = true;
}

void TransactionProtocol::close(const engine::EmitStreamId& id) {
  if (find(id) == nullptr) return;
  streams_.erase(id.shard);
  if (retry_.failures > 0) notify_streams();
}

std::vector<Event> TransactionProtocol::take_events(LaneIndex lane) {
  return std::exchange(events_[lane.value], {});
}

Stream* TransactionProtocol::find(const engine::EmitStreamId& id) {
  const auto found = streams_.find(id.shard);
  return found != streams_.end() && found->second.spec.id == id ? &found->second : nullptr;
}

// --- Requests

std::shared_ptr<const Request> TransactionProtocol::next(std::int64_t now_ns) {
  SHOAL_ASSERT(running_ == nullptr);
  has_news_ = false;
  due_ns_.reset();
  if (auto request = choose(now_ns)) running_ = std::make_shared<const Request>(std::move(*request));
  return running_;
}

bool TransactionProtocol::is_due(std::int64_t at_ns, std::int64_t now_ns) {
  if (at_ns > now_ns) due_ns_ = std::min(due_ns_.value_or(at_ns), at_ns);
  return at_ns <= now_ns;
}

std::optional<Request> TransactionProtocol::choose(std::int64_t now_ns) {
  if (producer_.empty()) {
    if (!is_due(retry_.at_ns, now_ns)) return std::nullopt;
    return InitProducer{
        fmt::format("{}{}-{}", transactional_id_prefix(options_.prefix), options_.host, ++producers_made_)};
  }
  if (auto request = next_recovery(now_ns)) return request;
  if (auto request = next_confirmation(now_ns)) return request;
  return next_transaction(now_ns);
}

// Fences come first. The marks of all streams of a type are then read together.
std::optional<Request> TransactionProtocol::next_recovery(std::int64_t now_ns) {
  std::optional<ReadMarks> read;
  for (auto& [shard, stream] : streams_) {
    if (stream.mark || stream.foreign_mark || !is_due(stream.recovery.at_ns, now_ns)) continue;
    // The current producer has no open transaction between two requests.
    std::string& unfenced = stream.spec.unfenced;
    if (unfenced == producer_ || std::ranges::find(fenced_, unfenced) != fenced_.end()) unfenced.clear();
    if (!unfenced.empty()) return Fence{unfenced};
    if (!stream.unconfirmed.empty()) continue;
    if (!read) read = ReadMarks{stream.place, stream.spec.shard_count, {}};
    if (read->place != stream.place) continue;
    if (stream.needs_search && stream.floors) {
      read->searches.push_back({stream.spec.id, read->streams.size(), stream.log_name, stream.confirmed,
                                stream.spec.mark_max, stream.committed, stream.floors});
    }
    read->streams.push_back(stream.spec.id);
  }
  if (!read) return std::nullopt;
  return std::move(*read);
}

std::optional<Request> TransactionProtocol::next_confirmation(std::int64_t now_ns) {
  using enum Confirmations::Urgency;
  const bool is_hurried = std::ranges::any_of(streams_, [](const auto& entry) {
    return !entry.second.unconfirmed.empty() && (entry.second.is_expedited || !entry.second.mark);
  });
  const std::optional<std::int64_t> due_ns = confirmations_.due_ns(is_hurried ? hurried : usual);
  if (!due_ns || !is_due(*due_ns, now_ns)) return std::nullopt;
  return confirmations_.request(now_ns);
}

// Probes and shared transactions alternate, so that neither starves the other.
std::optional<Request> TransactionProtocol::next_transaction(std::int64_t now_ns) {
  std::vector<Stream*> ready;
  Stream* suspect = nullptr;
  std::size_t bytes = 0;
  bool is_urgent = false;
  const std::pair needed(producer_, confirmations_.topics_added());
  for (auto& [shard, stream] : streams_) {
    if (!stream.mark || stream.logged != needed || stream.batches.empty()) continue;
    if (stream.is_suspect()) {
      const engine::EmitBatch& batch = *stream.batches.front();
      const bool is_at_refused = batch.sequences[Stream::first_after(batch, *stream.mark)] == stream.refused;
      if (suspect == nullptr && (!is_at_refused || is_due(stream.refusal.at_ns, now_ns))) suspect = &stream;
      continue;
    }
    ready.push_back(&stream);
    bytes += stream.bytes;
    is_urgent = is_urgent || stream.is_expedited || bytes >= options_.transaction_bytes;
  }
  const bool is_shared_due = !ready.empty() && (is_urgent || is_due(transaction_due_ns_, now_ns));
  if (suspect == nullptr && !is_shared_due) return std::nullopt;
  was_probe_ = suspect != nullptr && !(is_shared_due && was_probe_);
  Transaction transaction{.is_probe = was_probe_, .floors = confirmations_.stable()};
  if (was_probe_) {
    transaction.parts.push_back(suspect->take_part(options_.transaction_bytes));
    transaction.refused_at = suspect->refused_at;
    return transaction;
  }
  transaction_due_ns_ = now_ns + options_.interval_ns;
  queued_bytes_ = 0;
  // Each stream gets the same fraction of its backlog into the transaction.
  const std::size_t transactions = std::max<std::size_t>(bytes / options_.transaction_bytes, 1);
  for (Stream* stream : ready) transaction.parts.push_back(stream->take_part(stream->bytes / transactions));
  return transaction;
}

// --- Outcomes

void TransactionProtocol::complete(const Outcome& outcome, std::int64_t now_ns) {
  const std::shared_ptr<const Request> request = std::exchange(running_, nullptr);
  std::visit([&](const auto& kind) { apply(kind, outcome, now_ns); }, *request);
  notify_streams();
}

void TransactionProtocol::abandon(std::string failure, std::int64_t now_ns) {
  if (!std::holds_alternative<Transaction>(*running_)) end_producer();
  complete({std::move(failure)}, now_ns);
}

void TransactionProtocol::apply(const InitProducer& request, const Outcome& outcome, std::int64_t now_ns) {
  if (!outcome.failure.empty()) return fail_producer(outcome.failure, now_ns);
  producer_ = request.transactional_id;
}

void TransactionProtocol::apply(const Fence& request, const Outcome& outcome, std::int64_t now_ns) {
  if (outcome.failure.empty()) {
    if (fenced_.size() == fenced_ids_max) fenced_.pop_front();
    fenced_.push_back(request.transactional_id);
  }
  for (auto& [shard, stream] : streams_) {
    if (stream.spec.unfenced != request.transactional_id) continue;
    if (outcome.failure.empty()) {
      stream.spec.unfenced.clear();
    } else {
      fail_stream(stream, stream.recovery, outcome.failure, now_ns);
    }
  }
}

void TransactionProtocol::apply(const ReadMarks& request, const Outcome& outcome, std::int64_t now_ns) {
  for (std::size_t i = 0; i < request.streams.size(); ++i) {
    Stream* stream = find(request.streams[i]);
    if (stream == nullptr) continue;
    if (!outcome.failure.empty()) {
      fail_stream(*stream, stream->recovery, outcome.failure, now_ns);
      continue;
    }
    const auto found = outcome.found.find(stream->spec.id.shard);
    recover(*stream, outcome.marks[i], found == outcome.found.end() ? Found{} : found->second, now_ns);
  }
}

void TransactionProtocol::recover(Stream& stream, Sequence mark, const Found& found, std::int64_t now_ns) {
  if (mark > stream.spec.mark_max) {
    // Usually the shard has a new home, and this host does not know it yet. Its append then fails.
    stream.foreign_mark = mark;
    stream.recovery.back_off(now_ns);
    return notify({Event::Kind::prove_ownership, stream.spec.id});
  }
  if (!found.undecided.empty()) {
    stream.recovery = {};
    stream.unconfirmed.push_back({{}, confirmations_.await(found.undecided, producer_, now_ns)});
    return;
  }
  // The mark of a readable emit may have been aborted or deleted.
  mark = std::max(mark, found.readable_max);
  if (mark < stream.spec.mark_min && !found.is_complete)
    return fail_stream(stream, stream.recovery, why_out_of_date(stream.spec, stream.place), now_ns);
  stream.recovery = {};
  stream.committed = std::max(stream.committed, mark);
  if (std::exchange(stream.needs_search, false)) {
    stream.aborted = found.aborted;
    const auto lost =
        std::ranges::count_if(found.aborted, [&](auto id) { return id.sequence <= stream.committed; });
    if (lost > 0) options_.warn(why_sent_again(stream.spec, lost));
  }
  stream.advance(stream.confirmed);
  confirm(stream, *stream.mark);
}

void TransactionProtocol::apply(const ReadEnds&, const Outcome& outcome, std::int64_t now_ns) {
  const bool is_trusted = confirmations_.apply(outcome, now_ns);
  const bool are_floors_due = now_ns >= floors_due_ns_;
  if (are_floors_due) floors_due_ns_ = now_ns + floors_pause_ns;
  for (auto& [shard, stream] : streams_) {
    std::deque<Unconfirmed>& waiting = stream.unconfirmed;
    if (!is_trusted && !waiting.empty()) stream.doubt();
    for (; !waiting.empty() && waiting.front().wait->is_over; waiting.pop_front()) {
      if (stream.mark) confirm(stream, waiting.front().mark);
      if (!stream.mark && stream.spec.unfenced.empty()) stream.recovery = {};
    }
    if (!waiting.empty() && !waiting.front().wait->hang.empty()) {
      // The operator's abort must not hit the records of a later transaction.
      if (waiting.front().wait->producer == producer_) end_producer();
      stream.doubt();
      set_reason(stream, stream.recovery, waiting.front().wait->hang);
    }
    if (are_floors_due) log_producer(stream, Floors::refresh);
  }
}

void TransactionProtocol::apply(const Transaction& request, const Outcome& outcome, std::int64_t now_ns) {
  if (outcome.failure.empty() && !outcome.has_begun) {
    transaction_due_ns_ = now_ns;
    return confirmations_.learn(outcome.stable);
  }
  const auto wait =
      outcome.failure.empty() ? confirmations_.await(outcome.written, producer_, now_ns) : nullptr;
  for (const Transaction::Part& part : request.parts) {
    Stream* stream = find(part.stream);
    if (stream == nullptr) continue;
    if (outcome.failure.empty()) {
      stream->committed = part.mark;
      stream->advance(part.through);
      stream->unconfirmed.push_back({*stream->mark, wait});
    } else if (outcome.has_begun) {
      stream->doubt();
      stream->needs_search = stream->needs_search || outcome.may_have_committed;
      stream->spec.unfenced = producer_;
      if (outcome.may_have_committed) stream->spec.mark_min = stream->committed;
      if (outcome.refusals.empty()) stream->refusal = {};  // this failure has another cause
    }
  }
  if (outcome.failure.empty()) {
    retry_ = {};
  } else if (outcome.refusals.empty()) {
    fail_producer(outcome.failure, now_ns);
  } else {
    if (outcome.has_begun) end_producer();
    apply_refusals(request, outcome, now_ns);
  }
}

// A broker refuses a whole produce request, so the cause is known only if all its emits share a log record.
void TransactionProtocol::apply_refusals(const Transaction& request, const Outcome& outcome,
                                         std::int64_t now_ns) {
  const Refusal& first = outcome.refusals.front();
  bool is_identified = true;
  for (const Refusal& refusal : outcome.refusals) {
    if (refusal.stream != first.stream || refusal.sequence != first.sequence) is_identified = false;
    if (Stream* stream = find(refusal.stream))
      stream->suspect_through = std::max(stream->suspect_through, refusal.sequence);
  }
  Stream* stream = find(first.stream);
  if (!is_identified || stream == nullptr) return;
  stream->refused = first.sequence;
  stream->refused_at = std::ranges::min(outcome.refusals, {}, &Refusal::at).at;
  fail_stream(*stream, stream->refusal, outcome.failure, now_ns);
  notify({.kind = Event::Kind::refused,
          .stream = first.stream,
          .output = first.output,
          .faulty = find_faulty(request, outcome)});
}

// The abort of its open transaction also hits earlier records that have no marker.
void TransactionProtocol::end_producer() {
  for (auto& [shard, stream] : streams_) {
    if (!stream.mark || stream.unconfirmed.empty()) continue;
    stream.doubt();
    stream.spec.unfenced = producer_;
  }
  producer_.clear();
}

void TransactionProtocol::fail_producer(const std::string& reason, std::int64_t now_ns) {
  if (reason != retry_.reason) options_.warn(fmt::format("replacing the transactional producer: {}", reason));
  end_producer();
  retry_.reason = reason;
  if (++retry_.failures <= producer_failures_tolerated) return;
  retry_.at_ns = now_ns + producer_pauses.pause_ms(retry_.failures - 1, 0) * ns_per_ms;
}

void TransactionProtocol::fail_stream(const Stream& stream, Retry& retry, const std::string& reason,
                                      std::int64_t now_ns) const {
  set_reason(stream, retry, reason);
  retry.back_off(now_ns);
}

void TransactionProtocol::set_reason(const Stream& stream, Retry& retry, const std::string& reason) const {
  if (reason == retry.reason) return;
  options_.warn(fmt::format("type {} shard {}: its outputs wait in its log: {}", stream.spec.type,
                            stream.spec.id.shard.shard.value, reason));
  retry.reason = reason;
}

void TransactionProtocol::confirm(Stream& stream, Sequence mark) {
  stream.confirm(mark);
  notify({.kind = Event::Kind::committed, .stream = stream.spec.id, .mark = mark});
}

void TransactionProtocol::log_producer(Stream& stream, Floors floors) {
  const std::pair needed(producer_, confirmations_.topics_added());
  // The lane's answer names only the transactional id, so one request for each id may be under way.
  if (!stream.mark || producer_.empty() || (stream.awaits_log && stream.logging.first == producer_)) return;
  if (stream.logging == needed && floors == Floors::keep) return;
  SharedOffsets next = stream.next_floors(confirmations_.stable());
  const bool is_idle = stream.confirmed == stream.logged_confirmed;
  if (stream.logging == needed &&
      distance(*stream.floors, *next) < options_.floors_lag_max * (is_idle ? idle_floors_factor : 1))
    return;
  stream.floors = std::move(next);
  stream.logged_confirmed = stream.confirmed;
  stream.logging = needed;
  stream.awaits_log = true;
  notify({.kind = Event::Kind::log_producer,
          .stream = stream.spec.id,
          .text = producer_,
          .floors = encode_offsets(*stream.floors)});
}

void TransactionProtocol::notify_streams() {
  // While there are emits to send, only a commit shows that the cause of the producer's failures is gone.
  const auto can_send = [](const auto& entry) {
    return !entry.second.batches.empty() && entry.second.issue().empty() && !entry.second.foreign_mark;
  };
  if (!producer_.empty() && std::ranges::none_of(streams_, can_send)) retry_ = {};
  const bool is_failing = retry_.failures > producer_failures_tolerated;
  for (auto& [shard, stream] : streams_) {
    const std::string& stall = is_failing ? retry_.reason : stream.issue();
    if (stall != stream.stall) {
      stream.stall = stall;
      notify({Event::Kind::stalled, stream.spec.id, stall});
    }
    log_producer(stream, Floors::keep);
  }
}

void TransactionProtocol::notify(Event event) {
  const LaneIndex lane = event.stream.lane;
  events_[lane.value].push_back(std::move(event));
  if (events_[lane.value].size() == 1) options_.wake_lane(lane);
}

}  // namespace shoal::transactions
