#include "host/transactions/stream.hpp"

#include <algorithm>
#include <vector>

#include "host/base/backoff.hpp"
#include "host/engine/shard_log/pending_emits.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::transactions {

namespace {

using journal::Sequence;

constexpr engine::Backoff stream_pauses{1'000, 30'000};
constexpr std::size_t probe_emits_max = 256;

}  // namespace

void Retry::back_off(std::int64_t now_ns) {
  at_ns = now_ns + stream_pauses.pause_ms(++failures, 0) * 1'000'000;
}

std::size_t Stream::first_after(const engine::EmitBatch& batch, Sequence sequence) {
  return static_cast<std::size_t>(std::ranges::upper_bound(batch.sequences, sequence) -
                                  batch.sequences.begin());
}

Transaction::Part Stream::take_part(std::size_t bytes_max) {
  Transaction::Part part{spec.id, place, *mark, {}, {}};
  std::size_t taken_bytes = 0;
  std::size_t emits = 0;
  for (const auto& batch : batches) {
    const std::vector<Sequence>& sequences = batch->sequences;
    std::size_t first = first_after(*batch, part.through);
    std::size_t end = first;
    const std::size_t emit_bytes = batch->bytes() / sequences.size();
    for (; end < sequences.size(); ++end, ++emits, taken_bytes += emit_bytes) {
      if (sequences[end] != part.through) {
        const bool ends_probe = is_suspect() && (emits >= probe_emits_max || part.through == refused ||
                                                 sequences[end] == refused);
        if (emits > 0 && (taken_bytes >= bytes_max || ends_probe)) break;
        part.through = sequences[end];
      }
      if (sequences[end] > committed || is_aborted(*batch, end)) continue;
      if (end > first) part.slices.push_back({batch, first, end});
      first = end + 1;
    }
    if (end > first) part.slices.push_back({batch, first, end});
    if (end < sequences.size()) break;
  }
  part.mark = std::max(part.through, committed);
  spec.mark_max = std::max(spec.mark_max, part.mark);
  return part;
}

bool Stream::is_aborted(const engine::EmitBatch& batch, std::size_t at) const {
  std::vector<shoal_header> headers;
  engine::OutboxRecord emit = batch.emits.record_at(at, headers);
  if (emit.output == engine::foreign_sink) emit.take_foreign_sink();
  std::string_view text = to_view(emit.headers.back().value);
  return aborted.contains(engine::take_emit_id(text).value());
}

void Stream::advance(Sequence through) {
  const auto next = aborted.upper_bound({through, UINT32_MAX});
  mark = next == aborted.end() ? committed : std::min(committed, Sequence{next->sequence.value - 1});
  for (; !batches.empty() && batches.front()->sequences.back() <= *mark; batches.pop_front()) {
    bytes -= batches.front()->bytes();
    sent.push_back(batches.front());
  }
  if (refused != Sequence{} && (refused <= *mark || batches.empty())) {
    refused_at.reset();
    refused = {};
    refusal = {};
  }
}

void Stream::confirm(Sequence through) {
  confirmed = through;
  while (!sent.empty() && sent.front()->sequences.back() <= through) sent.pop_front();
  aborted.erase(aborted.begin(), aborted.upper_bound({through, UINT32_MAX}));
}

void Stream::doubt() {
  if (!std::exchange(mark, std::nullopt)) return;
  needs_search = !unconfirmed.empty();
  spec.mark_min = {};
  for (; !sent.empty(); sent.pop_back()) {
    bytes += sent.back()->bytes();
    batches.push_front(sent.back());
  }
}

// The floors must stay below all copies of the unconfirmed emits that Kafka has once committed.
SharedOffsets Stream::next_floors(const SharedOffsets& stable) const {
  SharedOffsets next = unconfirmed.empty() ? stable : unconfirmed.front().wait->floors;
  if (floors && !aborted.empty()) next = floors;
  for (const auto& [topic, offsets] : *stable) {
    if (next->contains(topic)) continue;
    const auto more = std::make_shared<OutputOffsets>(*next);
    more->emplace(topic, floors && floors->contains(topic) ? floors->at(topic) : offsets);
    next = more;
  }
  return next;
}

}  // namespace shoal::transactions
