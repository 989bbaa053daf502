#include "host/engine/shard_log/pending_emits.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <span>
#include <utility>

#include "host/engine/counters/dead_letter.hpp"
#include "host/engine/turns/letter.hpp"
#include "journal/hex.hpp"
#include "shoal/base/assert.hpp"
#include "shoal/base/bytes.hpp"
#include "shoal/base/numbers.hpp"

namespace shoal::engine {

namespace {

constexpr std::uint32_t all_emits = UINT32_MAX;  // of a record
constexpr std::string_view no_sink = "no such sink is configured";

// Removes and parses the number after the last slash.
template <class Number>
std::optional<Number> take_last(std::string_view& text) {
  const std::size_t slash = text.rfind('/');
  if (slash == std::string_view::npos) return std::nullopt;
  return parse_number<Number>(std::exchange(text, text.substr(0, slash)).substr(slash + 1));
}

// Such a letter is the only copy of its content, and can stay in the log if its topic rejects it.
bool is_of_skipped_emit(const RetainedEmit& letter) {
  return std::ranges::any_of(letter.record.headers,
                             [](const auto& header) { return header.first == letter_header::sink; });
}

}  // namespace

std::optional<journal::EmitId> emit_id_of(const kafka::RecordCopy& record) {
  if (record.headers.empty() || record.headers.back().first != emit_id_header) return std::nullopt;
  const std::optional<std::string>& value = record.headers.back().second;
  if (!value) return std::nullopt;
  std::string_view text = *value;
  return take_emit_id(text);
}

std::optional<journal::EmitId> take_emit_id(std::string_view& text) {
  const auto index = take_last<std::uint32_t>(text);
  const auto sequence = take_last<std::uint64_t>(text);
  if (!index || !sequence) return std::nullopt;
  return journal::EmitId{journal::Sequence{*sequence}, *index};
}

void PendingEmits::claimed(const journal::Claimed& outcome) {
  // Half of the journal's id suffices to make this name unique for any consumer.
  log_name_ = journal::hex(std::span(outcome.journal).first(outcome.journal.size() / 2)) + "/" +
              std::string(type_) + "/" + std::to_string(shard_.value);
  ledger_ = OffsetLedger(offset_of(outcome.next));
  newest_ = {};
}

void PendingEmits::revoke() {
  recovered_.clear();
  refused_.clear();
  awaited_ = {};
  retained_letters_.clear();
  retained_by_id_.clear();
  retained_letter_bytes_ = 0;
  noted_.reset();
  replayed_done_ = checkpoint_begin_ = {};
  repeated_.clear();
}

std::optional<journal::EmitId> PendingEmits::done() const {
  auto next = static_cast<std::uint64_t>(ledger_.committable().value);
  if (!refused_.all().empty()) next = std::min(next, refused_.all().begin()->first.sequence.value);
  if (next <= 1) return std::nullopt;
  return journal::EmitId{journal::Sequence{next - 1}, all_emits};
}

void PendingEmits::acknowledged(std::uint64_t ticket_low) {
  if ((ticket_low & sent_again) != 0) {
    refused_.taken(lower_bits(ticket_low, emit_ticket_bits));
  } else {
    ledger_.acknowledge(ledger_.ticket_of(ticket_low, emit_ticket_bits));
  }
}

void PendingEmits::retain_refused(const kafka::DeliveryReport& report) {
  const std::uint64_t ticket_low = ticket_of(report.tag);
  if ((ticket_low & sent_again) != 0) {
    return refused_.refused_again(lower_bits(ticket_low, emit_ticket_bits), report);
  }
  const auto id = emit_id_of(*report.record);
  SHOAL_ASSERT(id.has_value());
  const auto output = static_cast<OutputIndex>(output_of(report.tag));
  RefusedEmits::Refused emit{{(*outputs_)[output], *report.record}, output, report.reason};
  emit.stays_whole = is_of_skipped_emit(emit.emit);
  log_refusal(emit);
  refused_.add(*id, std::move(emit), report.too_large);
  acknowledged(ticket_low);  // for the ledger's purposes
}

void PendingEmits::retain_foreign(OutboxRecord record) {
  std::string sink(to_view(record.take_foreign_sink()));
  RefusedEmits::Refused emit{
      {std::move(sink), kafka::copy_of(record.key, record.value, record.headers, record.timestamp_ms)},
      std::nullopt,
      no_sink};
  const auto id = emit_id_of(emit.emit.record);
  SHOAL_ASSERT(id.has_value());
  if (emit.emit.sink == dead_letters_prefix) {
    retain_letter(*id, std::move(emit.emit));
  } else {
    log_refusal(emit);
    refused_.add(*id, std::move(emit));
  }
  acknowledged(ticket_of(record.tag));  // for the ledger's purposes
}

void PendingEmits::retain_letter(const journal::EmitId& id, RetainedEmit letter) {
  if (retained_letters_.contains(id)) return;
  retained_letter_bytes_ += bytes_of(letter);
  if (const auto letter_id = letter_id_of(letter.record)) retained_by_id_[*letter_id] = id;
  retained_letters_[id] = std::move(letter);
  while (drops_letters_ && (retained_letters_.size() > retained_letters_max ||
                            retained_letter_bytes_ > retained_letter_bytes_max)) {
    drop_letter(retained_letters_.begin()->first);
  }
}

void PendingEmits::drop_letter(journal::EmitId id) {
  const auto letter = retained_letters_.extract(id);
  retained_letter_bytes_ -= bytes_of(letter.mapped());
  if (const auto letter_id = letter_id_of(letter.mapped().record)) retained_by_id_.erase(*letter_id);
}

void PendingEmits::drop_letters(const journal::LetterMark& mark) {
  const auto end = retained_by_id_.upper_bound({mark.series, mark.last});
  for (auto next = retained_by_id_.lower_bound({mark.series, mark.first}); next != end;)
    drop_letter((next++)->second);
}

// Only the first rejected emit is logged; the status reports all of them while they wait.
void PendingEmits::log_refusal(const RefusedEmits::Refused& emit) const {
  if (!refused_.all().empty()) return;
  spdlog::error("type {} shard {}: an output to sink '{}' was rejected and is retained for a retry: {}",
                type_, shard_.value, emit.emit.sink, emit.reason);
}

void PendingEmits::send_refused(Outbox& outbox, std::int64_t now_ns) {
  if (awaited_ != journal::Sequence{}) return;
  if (!refused_.is_hurried())
    refused_.find_outputs([this](std::string_view sink) { return outputs_->find_logged(sink); });
  refused_.send_again(now_ns, [&](const RefusedEmits::Refused& refused, std::size_t number) {
    return refused.add_to(outbox, tag_of(origin_, sent_again | number));
  });
}

void PendingEmits::replace(const journal::EmitId& id, RetainedEmit letter, journal::Sequence logged) {
  const std::string_view reason = refused_.remove(id).mapped().reason;
  if (letter.sink == dead_letters_prefix) return retain_letter(id, std::move(letter));
  awaited_ = logged;
  const std::optional<OutputIndex> output = outputs_->find_logged(letter.sink);
  refused_.add(id, {.emit = std::move(letter), .output = output, .reason = reason, .stays_whole = true});
}

std::size_t PendingEmits::letter_capacity(std::size_t bytes) const {
  const std::size_t bytes_max = drops_letters_ ? retained_letter_bytes_max : overfull_letter_bytes;
  if (are_letters_full() || retained_letter_bytes_ + bytes > bytes_max) return 0;
  return drops_letters_ ? retained_letters_max - retained_letters_.size() : SIZE_MAX;
}

// An emit may occur twice, since a checkpoint rewrites those from before its start, and a skipped emit is
// rewritten as its dead letter. The last occurrence is valid.
void PendingEmits::replay(const journal::EmitId& id, const journal::Emit& emit) {
  RetainedEmit retained{std::string(emit.sink), {{}, {}, {}, emit.timestamp_ms}};
  if (emit.key) retained.record.key = *emit.key;
  if (emit.value) retained.record.value = *emit.value;
  for (const journal::Header& header : emit.headers) {
    retained.record.headers.emplace_back(
        header.name, header.value ? std::optional<std::string>(*header.value) : std::nullopt);
  }
  const journal::EmitId own_id = emit_id_of(retained.record).value_or(id);
  recovered_.erase(own_id);
  if (retained.sink == dead_letters_prefix) return retain_letter(own_id, std::move(retained));
  if (own_id.sequence < checkpoint_begin_) repeated_.insert(own_id);
  recovered_.try_emplace(own_id, RefusedEmits::Refused{std::move(retained), std::nullopt, no_sink});
}

void PendingEmits::replay_done(const std::optional<journal::EmitId>& through) {
  if (!through) return;
  const auto end = recovered_.upper_bound(*through);
  if (end != recovered_.begin()) replayed_done_ = std::prev(end)->first.sequence;
  recovered_.erase(recovered_.begin(), end);
}

void PendingEmits::replay_checkpoint_begin(journal::Sequence begin) {
  checkpoint_begin_ = begin;
  repeated_.clear();
}

void PendingEmits::replay_checkpoint_end() {
  for (auto at = recovered_.begin(); at != recovered_.end() && at->first.sequence < checkpoint_begin_;)
    at = repeated_.contains(at->first) ? std::next(at) : recovered_.erase(at);
  repeated_.clear();
}

// Recovered emits get their tickets before all new ones.
void PendingEmits::recovered() {
  if (recovered_.empty()) return;
  ledger_ = OffsetLedger(offset_of(recovered_.begin()->first.sequence));
  next_resent_ = ledger_.next_ticket();
  for (auto pending = recovered_.begin(); pending != recovered_.end();) {
    const journal::Sequence sequence = pending->first.sequence;
    std::uint32_t count = 0;
    for (; pending != recovered_.end() && pending->first.sequence == sequence; ++pending) ++count;
    add(sequence, count);
  }
}

bool PendingEmits::resend(Outbox& outbox) {
  while (!recovered_.empty()) {
    const auto pending = recovered_.begin();
    auto& [id, emit] = *pending;
    if (!emit.output) {
      emit.output = outputs_->find_logged(emit.emit.sink).value_or(foreign_sink);
      if (emit.output == foreign_sink) emit.emit.record.headers.emplace_back(emit.emit.sink, std::nullopt);
    }
    if (!emit.add_to(outbox, tag_of_emit(origin_, next_resent_.value))) return false;
    const auto next = std::next(pending);
    if (next == recovered_.end() || next->first.sequence != id.sequence) ++next_resent_.value;
    recovered_.erase(pending);
  }
  return true;
}

}  // namespace shoal::engine
