#include "host/engine/shard_tables/refused_emits.hpp"

#include <algorithm>
#include <utility>

#include <fmt/core.h>

#include "host/base/backoff.hpp"
#include "host/engine/counters/dead_letter.hpp"
#include "host/engine/messages/lane_clock.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::engine {

namespace {

constexpr Backoff refused_pauses{1'000, 60'000};
// In a busy partition, a record never has a batch to itself. It is at fault if it fails with so many
// different batches.
constexpr std::uint32_t probes_max = 20;
constexpr std::size_t at_once_max = 65'536;
constexpr std::size_t refused_bytes_beside = 256;  // the approximate overhead of strings and a map node

std::size_t size_of(const std::optional<std::string>& text) { return text ? text->size() : 0; }

bool is_dead_letter(const RetainedEmit& emit) { return emit.sink.starts_with(dead_letters_prefix); }

std::size_t value_bytes_left(const RefusedEmits::Refused& refused) {
  return size_of(refused.emit.record.value) >> (2 * refused.cuts);
}

// Returns false if nothing is left to truncate.
bool cut(RefusedEmits::Refused& refused) {
  if (!is_dead_letter(refused.emit) || refused.stays_whole ||
      (refused.cuts > 0 && value_bytes_left(refused) == 0))
    return false;
  ++refused.cuts;
  return true;
}

}  // namespace

std::size_t bytes_of(const RetainedEmit& emit) {
  std::size_t bytes = refused_bytes_beside + size_of(emit.record.key) + size_of(emit.record.value);
  for (const auto& [name, value] : emit.record.headers) bytes += name.size() + size_of(value);
  return bytes;
}

bool RefusedEmits::Refused::add_to(Outbox& outbox, std::uint64_t tag) const {
  shoal_bytes key = bytes_or_null(emit.record.key);
  shoal_bytes value = bytes_or_null(emit.record.value);
  std::vector<shoal_header> headers;
  std::string why_cut;
  if (cuts > 0) {
    why_cut = fmt::format("the first {} of {} bytes: {}", value_bytes_left(*this), value.size, reason);
    headers.push_back({to_bytes(cut_header), to_bytes(why_cut)});
    key.size = std::min<std::uint64_t>(key.size, SHOAL_ENTITY_ID_BYTES_MAX);
    value.size = value_bytes_left(*this);
  }
  for (const auto& [name, text] : emit.record.headers) {
    if (cuts == 0 || (name.starts_with("shoal-") && name != cut_header))
      headers.push_back({to_bytes(std::string_view(name)), bytes_or_null(text)});
  }
  return outbox.add({*output, tag, key, value, headers, emit.record.timestamp_ms});
}

void RefusedEmits::add(const journal::EmitId& id, Refused&& refused, bool too_large) {
  if (is_dead_letter(refused.emit)) refused.emit.record.timestamp_ms = -1;  // the time at which it is sent
  refused.is_at_fault = too_large && !cut(refused);
  const std::size_t bytes = bytes_of(refused.emit);
  if (emits_.try_emplace(id, std::move(refused)).second) bytes_ += bytes;
}

const RefusedEmits::Refused* RefusedEmits::stuck() const {
  const auto found =
      std::ranges::find_if(emits_, [](const auto& one) { return one.second.is_stuck || !one.second.output; });
  return found == emits_.end() ? nullptr : &found->second;
}

RefusedEmits::Emits::node_type RefusedEmits::taken(std::size_t number) {
  ++reported_;
  return remove(sent_.at(number));
}

RefusedEmits::Emits::node_type RefusedEmits::remove(const journal::EmitId& id) {
  auto removed = emits_.extract(id);
  bytes_ -= bytes_of(removed.mapped().emit);
  return removed;
}

void RefusedEmits::refused_again(std::size_t number, const kafka::DeliveryReport& report) {
  Refused& refused = emits_.at(sent_.at(number));
  refused.reason = report.reason;
  is_permanent_ = is_permanent_ || report.permanent;
  refused.is_stuck = !report.too_large || !cut(refused);
  if (is_hurried_ && sent_.size() == 1) ++refused.probes;
  if (refused.is_stuck && (!report.permanent || !report.shares_batch || refused.probes >= probes_max))
    refused.is_at_fault = true;
  is_cut_ = is_cut_ || !refused.is_stuck;
  ++reported_;
}

bool RefusedEmits::may_send(std::int64_t now_ns) {
  if (reported_ < sent_.size()) return false;
  if (!sent_.empty()) {
    if (!is_cut_ && (!is_permanent_ || sent_.size() == 1)) tried_ = sent_.back();
    at_once_ = is_permanent_ ? 1 : std::min(2 * at_once_, at_once_max);
    is_permanent_ = is_cut_ = false;
    sent_.clear();
    reported_ = 0;
  }
  if (emits_.empty()) {
    clear();
    return false;
  }
  if (!due_ns_) end_round(now_ns);
  return now_ns >= *due_ns_;
}

void RefusedEmits::end_round(std::int64_t now_ns) {
  tried_ = {};
  is_hurried_ = false;
  due_ns_ = now_ns + refused_pauses.pause_ms(++rounds_, 0) * ns_per_ms;
}

}  // namespace shoal::engine
