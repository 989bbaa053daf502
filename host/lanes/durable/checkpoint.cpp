#include "host/lanes/durable/checkpoint.hpp"

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "host/lanes/durable/remembered_log.hpp"
#include "host/lanes/durable/shard_tells.hpp"
#include "journal/record_codec.hpp"

namespace shoal::lanes {

namespace {

constexpr std::size_t checkpoint_part_bytes = 256 * 1024;  // of rows, reminders or ids, in one step
constexpr std::size_t range_bytes_max = 20;                // of offsets, in a record

std::vector<journal::OffsetRange> ranges_of(const SourcePositions::Position& position) {
  std::vector<journal::OffsetRange> ranges;
  for (const Offset offset : position.above) {
    if (ranges.empty() || ranges.back().end != offset.value) ranges.push_back({offset.value, offset.value});
    ++ranges.back().end;
  }
  return ranges;
}

journal::Emit emit_of(const RetainedEmit& retained, std::vector<journal::Header>& headers) {
  const auto view_of = [](const std::optional<std::string>& text) {
    return text ? std::optional<std::string_view>(*text) : std::nullopt;
  };
  const std::size_t first = headers.size();
  for (const auto& [name, value] : retained.record.headers) headers.push_back({name, view_of(value)});
  return {retained.sink, view_of(retained.record.key), view_of(retained.record.value),
          std::span(headers).subspan(first), retained.record.timestamp_ms};
}

// Each part is at most half a record, or a single item.
template <class Item, class PartOf>
void append_parts(LogAppender& log, std::span<const Item> all, const PartOf& part_of) {
  const std::size_t capacity = log.record_bytes_max() / 2;
  std::size_t first = 0;
  std::size_t bytes = 0;
  for (std::size_t at = 0; at < all.size(); ++at) {
    const std::size_t more = journal::encoded_bytes(part_of(all.subspan(at, 1)));
    if (bytes + more > capacity && at > first) {
      log.append_repeated(part_of(all.subspan(first, at - first)));
      first = at;
      bytes = 0;
    }
    bytes += more;
  }
  if (first < all.size()) log.append_repeated(part_of(all.subspan(first)));
}

}  // namespace

void Checkpoint::claimed(const journal::Claimed& outcome) {
  last_end_ = 0;
  // Claims of former owners retain their files even if nothing was written. A checkpoint releases both.
  interval_bytes_ = outcome.epochs.size() > 1 ? 0 : interval_bytes_min_;
}

void Checkpoint::revoke() {
  begin_.reset();
  earlier_bytes_ = 0;
  needs_.log.revoke();
}

void Checkpoint::request() {
  if (is_committed()) interval_bytes_ = 0;
}

void Checkpoint::begin() {
  earlier_bytes_ += needs_.log.new_bytes();
  needs_.log.reset_new_bytes();
  needs_.log.reset_repeated_bytes();
  needs_.log.checkpoint_begins();
  begin_ = needs_.log.next();
  needs_.log.append_repeated(journal::CheckpointBegin{});
  needs_.transactions.append_to_checkpoint();
  if (needs_.watermarks != nullptr) needs_.watermarks->append_to_checkpoint(needs_.log);
  newest_emits_ = needs_.emits.newest();
  if (needs_.last_changes != nullptr) needs_.last_changes->begin_walk();
  if (needs_.remembered != nullptr) needs_.remembered->begin_walk();
  needs_.reminders.begin_walk();
  needs_.rows.begin_walk();
  needs_.requests.window().begin_walk();
  needs_.requests.letters().ledger().begin_walk();
}

bool Checkpoint::try_end() {
  if (!append_change_times() || !append_letters()) return false;
  if (!append_remembered() || !append_reminders() || !append_rows() || !append_answers()) return false;
  if (needs_.emits.awaits_reports_before(*begin_) && !needs_.transactions.is_stalled_with(newest_emits_))
    return false;
  append_positions();
  append_emits();
  append_tells();
  append_asks();
  needs_.log.append_repeated(journal::CheckpointEnd{*begin_});
  begin_.reset();
  last_end_ = needs_.ownership.appended();
  needs_.log.checkpoint_ended();
  last_bytes_ = needs_.log.repeated_bytes();
  earlier_bytes_ = last_bytes_;
  // Large checkpoints are less frequent, so that they are at most a third of all writes.
  interval_bytes_ = std::max(interval_bytes_min_, 2 * last_bytes_);
  return true;
}

std::size_t Checkpoint::step_bytes() const {
  return std::min(checkpoint_part_bytes, needs_.log.record_bytes_max() / 2);
}

// Appends the next times, and returns true when all are written. Concurrent changes have records of their
// own.
bool Checkpoint::append_change_times() const {
  if (needs_.last_changes == nullptr) return true;
  const std::vector<journal::ChangeTime> times = needs_.last_changes->walk(step_bytes());
  if (!times.empty()) needs_.log.append_repeated(journal::ChangeTimes{times});
  return !needs_.last_changes->is_walking();
}

// Appends the next ids, and returns true when all are written. Concurrent turns have records of their own.
bool Checkpoint::append_remembered() const {
  if (needs_.remembered == nullptr || !needs_.remembered->is_walking()) return true;
  const std::vector<std::string_view> ids = needs_.remembered->walk(step_bytes(), id_bytes_beside);
  if (!ids.empty()) needs_.log.append_repeated(journal::EntitiesStarted{ids});
  return ids.empty();
}

// Appends the next reminders, and returns true when all are written. A reminder may change before or after
// its part is written: that turn's record follows the checkpoint's start, so a recovery reads it either way.
bool Checkpoint::append_reminders() const {
  if (!needs_.reminders.is_walking()) return true;
  std::vector<journal::Reminder> views;
  needs_.reminders.walk(step_bytes(), [&views](std::string_view entity, const ReminderChange& reminder) {
    views.push_back({entity, reminder.name, reminder.due_ms, reminder.content});
  });
  if (!views.empty()) needs_.log.append_repeated(journal::CheckpointPart{{}, {}, views});
  return !needs_.reminders.is_walking();
}

// Like `append_reminders`.
bool Checkpoint::append_rows() const {
  if (!needs_.rows.is_walking()) return true;
  std::vector<journal::Reminder> views;
  needs_.rows.walk(step_bytes(), [&views](const Row& row) {
    views.push_back({row.entity(), row.key(), journal::row_put, row.value()});
  });
  if (!views.empty()) needs_.log.append_repeated(journal::CheckpointPart{{}, {}, views});
  return !needs_.rows.is_walking();
}

// Appends the next outcomes of requests, and returns true when all are written.
bool Checkpoint::append_answers() const {
  if (!needs_.requests.window().is_walking()) return true;
  const std::span<const journal::AskAnswer> answers = needs_.requests.walk(step_bytes());
  if (!answers.empty()) needs_.log.append_repeated(journal::CheckpointPart{{}, {}, {}, answers});
  return !needs_.requests.window().is_walking();
}

bool Checkpoint::append_letters() const {
  LetterLedger& ledger = needs_.requests.letters().ledger();
  const std::vector<journal::LetterMark> marks = ledger.walk(1 + step_bytes() / letter_mark_bytes);
  journal::CheckpointPart part;
  part.letters = marks;
  if (!marks.empty()) needs_.log.append_repeated(part);
  return !ledger.is_walking();
}

void Checkpoint::append_asks() const {
  const std::vector<journal::OpenAsk> asks = needs_.asks.all();
  append_parts(needs_.log, std::span(asks), [](auto some) {
    return journal::CheckpointPart{{}, {}, {}, {}, some};
  });
}

// A position with many gaps is written in pieces.
void Checkpoint::append_positions() const {
  needs_.tells.windows().note_in(needs_.positions);
  const std::size_t ranges_max = 1 + needs_.log.record_bytes_max() / 2 / range_bytes_max;
  std::vector<journal::SourceProgress> sources;
  std::vector<std::vector<journal::OffsetRange>> above;
  above.reserve(needs_.positions.all().size());  // keeps spans into it valid
  for (const SourcePositions::Position& position : needs_.positions.all()) {
    if (needs_.tells.arrivals().is_obsolete(position.source, position.partition)) continue;
    const RecordMark& mark = position.last;
    const journal::SourcePosition last{position.source,    position.partition.value, mark.offset.value,
                                       position.low.value, mark.timestamp_ms,        mark.crc};
    std::span<const journal::OffsetRange> rest = above.emplace_back(ranges_of(position));
    do {
      const auto piece = rest.first(std::min(rest.size(), ranges_max));
      sources.push_back({last, piece});
      rest = rest.subspan(piece.size());
    } while (!rest.empty());
    if (position.watermark_ms >= 0) {
      sources.push_back({{last.source, last.partition, journal::watermark_offset, last.finished_below,
                          position.watermark_ms},
                         {}});
    }
  }
  append_parts(needs_.log, std::span<const journal::SourceProgress>(sources), [](auto some) {
    return journal::CheckpointPart{some, {}, {}};
  });
}

// Rejected or stalled emits from before the checkpoint and retained dead letters are rewritten, since their
// records will be deleted.
void Checkpoint::append_emits() const {
  const RefusedEmits::Emits& all = needs_.emits.refused().all();
  const auto end = all.lower_bound({*begin_, 0});
  std::size_t header_count = 0;
  for (auto refused = all.begin(); refused != end; ++refused)
    header_count += refused->second.emit.record.headers.size();
  for (const auto& [id, letter] : needs_.emits.retained_letters())
    header_count += letter.record.headers.size();
  const auto stalled = needs_.transactions.copy_before(*begin_);
  for (const auto& [id, emit] : stalled) header_count += emit.record.headers.size();
  std::vector<journal::Header> headers;
  headers.reserve(header_count);  // keeps spans into it valid
  std::vector<journal::PendingEmit> emits;
  for (auto refused = all.begin(); refused != end; ++refused)
    emits.push_back({refused->first, emit_of(refused->second.emit, headers)});
  for (const auto& [id, letter] : needs_.emits.retained_letters())
    emits.push_back({id, emit_of(letter, headers)});
  for (const auto& [id, emit] : stalled) emits.push_back({id, emit_of(emit, headers)});
  append_parts(needs_.log, std::span<const journal::PendingEmit>(emits), [](auto some) {
    return journal::CheckpointPart{{}, some, {}};
  });
}

bool Checkpoint::rewrite_emit(const journal::EmitId& id, const RetainedEmit& content) const {
  std::vector<journal::Header> headers;
  const journal::PendingEmit emit{id, emit_of(content, headers)};
  const journal::CheckpointPart part{{}, std::span(&emit, 1), {}};
  if (!needs_.log.fits_with_headroom(part)) return false;
  needs_.log.append(part);
  return true;
}

void Checkpoint::append_tells() const {
  const std::vector<journal::TellBlock> blocks = needs_.tells.windows().blocks(step_bytes());
  append_parts(needs_.log, std::span(blocks), [](auto some) {
    journal::CheckpointPart part;
    part.tells = some;
    return part;
  });
}

}  // namespace shoal::lanes
