#include "host/engine/shard_log/transactional_emits.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "host/engine/counters/dead_letter.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::engine {

std::string_view TransactionalEmits::journal_name() const {
  return pending_.log_name().substr(0, pending_.log_name().find('/'));
}

void TransactionalEmits::replay(const journal::Producer& record) {
  producer_ = record.transactional_id;
  mark_max_ = record.mark_max;
  mark_min_ = record.mark_min;
  place_ = record.journal;
  pending_.take_replayed_done();  // those may have been sent without a transaction
}

// The log may grow before its mark is checked. A later owner must still notice a mark beyond the present end.
void TransactionalEmits::recovered() {
  const bool is_imported = place_.substr(0, place_.find('/')) != journal_name();
  if (is_imported) place_ = journal_name();
  if (producer_.empty()) return;
  const std::tuple logged{mark_min_, mark_max_, place_.size()};
  if (mark_max_ == journal::Sequence{}) {
    mark_max_ = journal::Sequence{log_.next().value - 1};
    mark_min_ = std::max(mark_min_, pending_.take_replayed_done());
  }
  if (is_imported || !is_on() || !pending_.awaits_reports()) {
    mark_min_ = {};
    place_ = journal_name();
  }
  if (logged != std::tuple{mark_min_, mark_max_, place_.size()}) log_.append(producer_record());
}

// A producer is only ever given emits that are in the log, so it needs no fence if all of them are done.
void TransactionalEmits::open(std::string type, std::uint32_t shard_count, std::uint64_t ownership) {
  stream_ = EmitStreamId{log_.shard(), shared_->lane, ownership};
  shared_->port->open({*stream_, std::move(type), shard_count, journal_,
                       pending_.awaits_reports() ? producer_ : "", mark_max_, mark_min_,
                       place_.substr(std::min(place_.size(), journal_name().size() + 1))});
}

void TransactionalEmits::clear() {
  producer_.clear();
  place_.clear();
  mark_max_ = mark_min_ = awaited_ = proof_ = staged_through_ = submitted_ = replaced_ = {};
  faulty_ = {};
  refusals_ = 0;
  if (!stream_) return;
  shared_->port->close(*std::exchange(stream_, std::nullopt));
  if (staged_) batches_.push_back(std::exchange(staged_, nullptr));
  std::vector<shoal_header> headers;
  for (const auto& batch : std::exchange(batches_, {})) {
    for (std::size_t at = std::exchange(first_uncommitted_, 0); at < batch->sequences.size(); ++at)
      settle(batch->emits.record_at(at, headers), &OutputCounters::failed);
  }
  set_bytes(0);
  stall_.clear();
  is_expedited_ = false;
}

void TransactionalEmits::log_producer(std::string transactional_id, std::string floors) {
  place_ = journal_name();
  if (!floors.empty() && cluster::active_version() >= output_floors_version)
    place_ += '/' + std::move(floors);
  producer_ = std::move(transactional_id);
  mark_max_ = {};
  awaited_ = log_.next();
  log_.append(producer_record());
}

void TransactionalEmits::confirm_producer() {
  awaited_ = {};
  shared_->port->producer_logged(*stream_, producer_);
}

void TransactionalEmits::prove_ownership() {
  mark_min_ = {};           // the operator will be advised to reset the mark
  place_ = journal_name();  // without floors: another copy of the log has sent emits with the same ids
  proof_ = log_.next();
  log_.append(producer_record());
}

void TransactionalEmits::confirm_ownership() {
  proof_ = {};
  shared_->port->ownership_proven(*stream_);
}

void TransactionalEmits::begin_checkpoint(const CheckpointWriter& writer) const {
  if (!producer_.empty()) writer.append(producer_record());
}

void TransactionalEmits::stage(const OutboxRecord& emit) {
  if (!staged_) staged_ = std::make_shared<EmitBatch>();
  staged_through_ = pending_.record_of(ticket_of(emit.tag));
  add_to(*staged_, emit, staged_through_);
}

void TransactionalEmits::add_to(EmitBatch& batch, const OutboxRecord& emit,
                                journal::Sequence sequence) const {
  if (emit.output != foreign_sink) {
    OutputCounters& output = shared_->counters->outputs[emit.output];
    count(output.emitted);
    count(output.sent_bytes, emit.key.size + emit.value.size);
  } else if (to_view(emit.headers.back().name) == dead_letters_prefix) {
    return pending_.retain_foreign(emit);  // a dead letter without a topic stays in the log
  }
  batch.emits.add(emit);
  batch.sequences.push_back(sequence);
}

void TransactionalEmits::submit_staged() {
  std::shared_ptr<const EmitBatch> batch = std::exchange(staged_, nullptr);
  submitted_ = staged_through_;
  if (batch->sequences.empty()) return;
  set_bytes(bytes_ + batch->bytes());
  batches_.push_back(batch);
  shared_->port->submit(*stream_, std::move(batch));
}

void TransactionalEmits::expedite() {
  if (stream_ && !std::exchange(is_expedited_, true)) shared_->port->expedite(*stream_);
}

void TransactionalEmits::committed(journal::Sequence mark) {
  mark_min_ = mark;
  std::vector<shoal_header> headers;
  auto batch = batches_.begin();
  for (; batch != batches_.end(); ++batch) {
    const std::vector<journal::Sequence>& sequences = (*batch)->sequences;
    for (; first_uncommitted_ < sequences.size() && sequences[first_uncommitted_] <= mark;
         ++first_uncommitted_) {
      const OutboxRecord emit = (*batch)->emits.record_at(first_uncommitted_, headers);
      settle(emit, &OutputCounters::acknowledged);
      pending_.acknowledged(ticket_of(emit.tag));
    }
    if (first_uncommitted_ < sequences.size()) break;
    first_uncommitted_ = 0;
    set_bytes(bytes_ - (*batch)->bytes());
  }
  batches_.erase(batches_.begin(), batch);
}

// As with at-least-once output, each attempt is counted.
void TransactionalEmits::refused(OutputIndex output, FaultyEmit faulty) {
  refusals_ = faulty == faulty_ ? refusals_ + 1 : 1;
  faulty_ = std::move(faulty);
  if (output == foreign_sink) return;
  count(shared_->counters->outputs[output].emitted);
  count(shared_->counters->outputs[output].failed);
}

void TransactionalEmits::settle(const OutboxRecord& emit,
                                std::atomic<std::uint64_t> OutputCounters::*outcome) const {
  if (emit.output == foreign_sink) return;
  OutputCounters& output = shared_->counters->outputs[emit.output];
  count(output.*outcome);
  count(output.reported_bytes, emit.key.size + emit.value.size);
}

void TransactionalEmits::set_bytes(std::size_t bytes) {
  if (stall_.empty()) shared_->backlog_bytes += bytes - bytes_;
  bytes_ = bytes;
}

void TransactionalEmits::set_stall(std::string reason) {
  const std::size_t bytes = bytes_;
  set_bytes(0);
  stall_ = std::move(reason);
  if (stall_.empty()) {
    faulty_ = {};
    refusals_ = 0;
  }
  set_bytes(bytes);
}

std::map<journal::EmitId, RetainedEmit> TransactionalEmits::copy_before(journal::Sequence end) const {
  std::map<journal::EmitId, RetainedEmit> copies;
  std::vector<shoal_header> headers;
  std::size_t first = first_uncommitted_;
  for (const auto& batch : batches_) {
    for (std::size_t at = std::exchange(first, 0); at < batch->sequences.size(); ++at) {
      if (batch->sequences[at] >= end) return copies;
      RetainedEmit copy = copy_of(batch->emits.record_at(at, headers));
      const journal::EmitId id = emit_id_of(copy.record).value();
      copies.emplace(id, std::move(copy));
    }
  }
  return copies;
}

std::string_view TransactionalEmits::sink_of(OutboxRecord emit) const {
  return emit.output == foreign_sink ? to_view(emit.take_foreign_sink())
                                     : std::string_view((*shared_->outputs)[emit.output]);
}

RetainedEmit TransactionalEmits::copy_of(OutboxRecord emit) const {
  std::string sink(sink_of(emit));
  if (emit.output == foreign_sink) emit.take_foreign_sink();
  return {std::move(sink), kafka::copy_of(emit.key, emit.value, emit.headers, emit.timestamp_ms)};
}

std::size_t TransactionalEmits::count_through(journal::Sequence through) const {
  std::size_t all = 0;
  for (const auto& batch : batches_)
    all += static_cast<std::size_t>(std::ranges::upper_bound(batch->sequences, through) -
                                    batch->sequences.begin());
  return all - std::min(all, first_uncommitted_);
}

// The producer's thread reads the batches, so those that change are copied.
void TransactionalEmits::replace_faulty(journal::Sequence through, const MakeLetter& make_letter) {
  // A dead-letter topic is created only after its first record.
  constexpr std::uint32_t letter_refusals_min = 3;
  if (faulty_.batch == nullptr) return;
  std::vector<shoal_header> headers;
  const std::string sink(sink_of(faulty_.batch->emits.record_at(faulty_.at, headers)));
  if (faulty_.is_of_topic && sink.starts_with(dead_letters_prefix) && refusals_ < letter_refusals_min) return;
  bool continues = true;
  for (std::size_t index = 0; index < batches_.size() && continues; ++index) {
    const EmitBatch& batch = *batches_[index];
    if (!faulty_.is_of_topic && &batch != faulty_.batch.get()) continue;
    const auto copy = std::make_shared<EmitBatch>();
    bool has_changed = false;
    for (std::size_t at = index == 0 ? first_uncommitted_ : 0; at < batch.sequences.size(); ++at) {
      const OutboxRecord emit = batch.emits.record_at(at, headers);
      continues = continues && batch.sequences[at] <= through;
      if (continues && (faulty_.is_of_topic ? sink_of(emit) == sink : at == faulty_.at)) {
        if (std::optional<RetainedEmit> letter = make_letter(copy_of(emit))) {
          settle(emit, &OutputCounters::failed);
          add_letter(*copy, std::move(*letter), emit.tag);
          has_changed = true;
          continue;
        }
        continues = false;
      }
      copy->emits.add(emit);
      copy->sequences.push_back(batch.sequences[at]);
    }
    if (!has_changed) continue;
    replaced_ = journal::Sequence{log_.next().value - 1};
    if (index == 0) first_uncommitted_ = 0;
    set_bytes(bytes_ - batch.bytes() + copy->bytes());
    batches_[index] = copy;
  }
  std::erase_if(batches_, [](const auto& batch) { return batch->sequences.empty(); });
}

void TransactionalEmits::add_letter(EmitBatch& batch, RetainedEmit letter, std::uint64_t tag) const {
  const OutputIndex output = shared_->outputs->find_logged(letter.sink).value_or(foreign_sink);
  if (output == foreign_sink) letter.record.headers.emplace_back(letter.sink, std::nullopt);
  Outbox one;
  RefusedEmits::Refused{std::move(letter), output, {}}.add_to(one, tag);
  add_to(batch, one.front(), pending_.record_of(ticket_of(tag)));
}

void TransactionalEmits::resubmit() {
  replaced_ = {};
  shared_->port->resubmit(*stream_, batches_);
}

}  // namespace shoal::engine
