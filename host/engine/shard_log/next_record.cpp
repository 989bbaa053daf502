#include "host/engine/shard_log/next_record.hpp"

#include <optional>
#include <span>

#include "host/engine/shard_log/remembered_log.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::engine {

namespace {

constexpr std::size_t notes_share = 64;  // acknowledgements of tells may fill 1/64 of a record

std::optional<std::string_view> view_of(shoal_bytes bytes) {
  return is_null(bytes) ? std::nullopt : std::optional(to_view(bytes));
}

}  // namespace

void NextRecord::skip_turn(const Turn& turn) const {
  const DurableTurn& recorded = *turn.durable();
  if (recorded.record() != nullptr && !turn.stashes() && !lacks_dead_letter(turn))
    needs_.positions.add_unlogged(recorded.source(), *recorded.record());
}

void NextRecord::add_tell(const TellMark& tell) const {
  needs_.positions.stage(needs_.tells.position_of(tell));
}

void NextRecord::add_requests(Turn& turn) {
  needs_.asks.collect(turn);
  if (const std::uint64_t ended = turn.durable()->ended_ask(); ended != 0) needs_.asks.stage_end(ended);
  needs_.requests.stage(turn, rows_);
  letters().stage(turn);
}

void NextRecord::add_rows_and_reminders(const DurableTurn& recorded, std::string_view id) {
  for (std::size_t i = 0; i < recorded.reminders(); ++i) {
    const ReminderChange change = recorded.reminder(i);
    rows_.add({id, change.name, change.due_ms, change.content});
  }
  for (std::size_t i = 0; i < recorded.rows().size(); ++i) {
    const auto [key, value, expiry] = recorded.rows()[i];
    rows_.add(value ? logged_row({id, key, *value, expiry})
                    : journal::Reminder{id, key, journal::row_erased, ""});
  }
}

void NextRecord::add_erasure(std::string_view id) {
  rows_.erase(id);
  erased_.emplace_back(id);
  effect_bytes_ += id.size() + id_bytes_beside;
}

journal::Effects NextRecord::effects() {
  view_emits();
  erased_views_.assign(erased_.begin(), erased_.end());
  return {.now_ms = now_ns_ / ns_per_ms,
          .module_version = needs_.module_version,
          .sources = needs_.positions.collect(needs_.tells.windows().take_notes(notes_max())),
          .emits = emit_views_,
          .reminders = rows_.coalesce(),
          .emits_done = needs_.emits.note_done(),
          .answers = needs_.requests.answers(),
          .asks = needs_.asks.staged(),
          .erased = erased_views_,
          .tells = needs_.tells.blocks(needs_.log.next()),
          .letters = letters().collect()};
}

std::size_t NextRecord::notes_max() const {
  return 1 + (bytes() < bytes_max() / 2 ? bytes_max() / notes_share / position_bytes_max : 0);
}

void NextRecord::view_emits() {
  emit_views_.clear();
  header_views_.clear();
  Outbox& records = needs_.held->open().outputs.records;
  std::size_t headers = 0;
  for (const StagedEmits& staged : emits_) {
    records.for_each(staged.from, staged.count,
                     [&headers](const OutboxRecord& record) { headers += record.headers.size(); });
  }
  header_views_.reserve(headers);  // keeps spans into it valid
  for (const StagedEmits& staged : emits_)
    records.for_each(staged.from, staged.count, [this](const OutboxRecord& record) { view_emit(record); });
}

void NextRecord::view_emit(OutboxRecord record) {
  journal::Emit emit;
  emit.sink = record.output == foreign_sink ? to_view(record.take_foreign_sink())
                                            : std::string_view((*needs_.outputs)[record.output]);
  const std::size_t first = header_views_.size();
  for (const shoal_header& header : record.headers)
    header_views_.push_back({to_view(header.name), view_of(header.value)});
  emit.key = view_of(record.key);
  emit.value = view_of(record.value);
  emit.headers = std::span(header_views_).subspan(first);
  emit.timestamp_ms = record.timestamp_ms;
  emit_views_.push_back(emit);
}

void NextRecord::append(const journal::RecordBody& body) {
  if (emit_count_ > 0) needs_.emits.add(needs_.log.next(), emit_count_);
  needs_.log.append(body);
  needs_.positions.appended();
  needs_.tells.recorded();
  needs_.asks.recorded();
  letters().appended();
  clear();
}

void NextRecord::discard() {
  needs_.positions.drop_staged();
  needs_.tells.take_back();
  needs_.asks.take_back();
  clear();
}

void NextRecord::clear() {
  needs_.requests.drop_staged();
  emits_.clear();
  rows_.clear();
  erased_.clear();
  emit_count_ = 0;
  state_bytes_ = effect_bytes_ = 0;
}

}  // namespace shoal::engine
