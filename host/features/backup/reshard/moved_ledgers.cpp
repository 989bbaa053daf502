#include "host/features/backup/reshard/moved_ledgers.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <deque>
#include <utility>
#include <vector>

#include "host/engine/shard_log/checkpoint_items.hpp"
#include "host/engine/turns/letter.hpp"

namespace shoal::backup {
namespace {

using Position = engine::SourcePositions::Position;

constexpr std::size_t items_per_record = 8 * 1024;
// A recovery needs 8 bytes for each finished offset above an unfinished one.
constexpr std::int64_t reread_offsets_max = 4'000'000;

class LedgerMover {
 public:
  LedgerMover(const Layout& layout, std::span<ShardLedgers* const> former, Additions& additions)
      : layout_(layout), former_(former), additions_(additions) {}

  // Every shard learns of every topic, so that it reads a partition that is added later from its beginning.
  Result<void> move_positions(const MovedTells& tells, std::span<Bookmark> bookmarks) {
    std::map<std::uint32_t, std::set<std::uint32_t>> readers;  // by source
    for (ShardLedgers* one : former_) {
      for (Position position : one->positions.logged().all()) {
        if (position.partition.value < 0 || tells.sources.contains(position.source)) continue;
        std::set<std::uint32_t>& shards = readers[position.source];
        const auto partition = static_cast<std::uint32_t>(position.partition.value);
        if (position.partition == engine::placeholder_partition ||
            partition % layout_.former_count != one->file.shard.value)
          continue;
        const auto unfinished = tells.unfinished.find({type_, position.source, position.partition});
        if (unfinished != tells.unfinished.end()) SHOAL_TRYV(reopen(position, unfinished->second, bookmarks));
        shards.insert(partition % layout_.shard_count());
        add(partition % layout_.shard_count(), position);
      }
    }
    for (const auto& [source, shards] : readers) {
      for (std::uint32_t shard = 0; shard < layout_.shard_count(); ++shard) {
        if (!shards.contains(shard)) add(shard, {source, engine::placeholder_partition, Offset{0}, {}, {}});
      }
    }
    return success();
  }

  // An entity's windows have closed up to its former shard's input watermark. The highest of those holds for
  // all shards, as far as no partition is behind it.
  Result<void> move_watermarks() {
    journal::Watermarks least = former_.front()->watermarks;
    std::int64_t input_ms = least.input_ms;
    for (const ShardLedgers* one : former_) {
      const journal::Watermarks& own = one->watermarks;
      if (own.epoch != least.epoch || own.is_resetting()) {
        return error(ErrorCode::refused,
                     "type {} is being reset: run the hosts until that has finished, and export again",
                     layout_.type);
      }
      least = {own.epoch, std::min(least.partitions_ms, own.partitions_ms),
               std::min(least.input_ms, own.input_ms), std::min(least.output_ms, own.output_ms)};
      input_ms = std::max(input_ms, own.input_ms);
    }
    if (!layout_.sources.empty()) input_ms = std::min(input_ms, least.partitions_ms);
    least.input_ms = std::max(least.input_ms, input_ms);
    if (former_.size() < layout_.former_count) least = {least.epoch};
    if (least != journal::Watermarks{}) add_to_all(least);
    return success();
  }

  // A letter's id does not say which entity it is for, so each shard gets all marks.
  Result<void> move_letters(journal::Sequence first) {
    std::map<ShardId, engine::PendingEmits> retained;
    std::uint32_t count = 0;
    for (ShardLedgers* one : former_) {
      for (one->letters.begin_walk(); one->letters.is_walking();) {
        const std::vector<journal::LetterMark> marks = one->letters.walk(items_per_record);
        journal::CheckpointPart part;
        part.letters = marks;
        if (!marks.empty()) add_to_all(part);
      }
      for (auto [former_id, letter] : one->emits.retained_letters()) {
        const ShardId shard = shard_of(letter, one->file.shard);
        // The emit id is unique only within its former log.
        const journal::EmitId id{first, count++};
        if (engine::emit_id_of(letter.record))
          *letter.record.headers.back().second += fmt::format("/{}/{}", id.sequence.value, id.index);
        std::vector<journal::Header> headers;
        const journal::PendingEmit emit{id, engine::emit_of(letter, headers)};
        engine::PendingEmits& merged =
            retained.try_emplace(shard, layout_.type, shard, nullptr).first->second;
        if (merged.are_letters_full()) {
          return error(
              ErrorCode::refused,
              "shard {} of type {} would get more dead letters than a log keeps: replay or discard them, and "
              "export again",
              shard.value, layout_.type);
        }
        merged.replay(id, emit.emit);
        additions_.add({type_, shard}, journal::CheckpointPart{{}, {&emit, 1}, {}});
      }
    }
    return success();
  }

  // A parking follows its entity. The other annotations concern the whole type.
  void move_annotations() {
    using enum journal::AnnotationKind;
    engine::Annotations of_type;
    for (const ShardLedgers* one : former_) {
      one->annotations.for_each([&](journal::Annotation annotation) {
        if (annotation.kind == resets || annotation.kind == horizon)
          return;  // the new logs have no expired rows
        if (annotation.kind == parked)
          return additions_.add({type_, layout_.home(annotation.name)}, annotation);
        // A new shard gets entities from all former ones, so it starts over unless they have all finished.
        if (annotation.kind == published && !std::ranges::all_of(former_, [&](const ShardLedgers* other) {
              return other->annotations.value(published, annotation.name) == journal::published_all;
            }))
          annotation.value = journal::published_none;
        if (annotation.kind == remains) annotation.value = std::max(annotation.value, of_type.value(remains));
        if (annotation.kind == reordered) annotation.value += of_type.value(reordered);
        of_type.replay(annotation);
      });
    }
    of_type.for_each([this](const journal::Annotation& annotation) {
      annotation.kind == reordered ? additions_.add({type_, ShardId{0}}, annotation) : add_to_all(annotation);
    });
  }

  void move_crashes() {
    for (const ShardLedgers* one : former_) {
      for (engine::Crash crash : one->crashes.all()) {
        crash.shard = crash.entity.empty() ? ShardId{crash.shard.value % layout_.shard_count()}
                                           : layout_.home(crash.entity);
        additions_.add({type_, crash.shard}, journal::Crashes{engine::encode_crash(crash), {}});
      }
    }
  }

 private:
  Result<void> reopen(Position& position, const MovedTells::Unfinished& unfinished,
                      std::span<Bookmark> bookmarks) const {
    const Offset low = std::min(position.low, *unfinished.offsets.begin());
    if (position.low.value - low.value > reread_offsets_max) {
      return error(
          ErrorCode::refused,
          "type {} has yet to run the forwarded record at offset {} of partition {}: run the hosts until it "
          "has, and export again",
          layout_.type, low.value, position.partition.value);
    }
    if (low < position.low) position.watermark_ms = std::min(position.watermark_ms, unfinished.watermark_ms);
    while (position.low > low) position.above.push_front(Offset{--position.low.value});
    std::erase_if(position.above, [&](Offset offset) { return unfinished.offsets.contains(offset); });
    for (Bookmark& bookmark : bookmarks) {
      if (journal::type_number(bookmark.type) == type_ && bookmark.partition == position.partition &&
          journal::source_number(bookmark.topic, bookmark.offsets_name) == position.source)
        bookmark.next = low;
    }
    return success();
  }

  // The shard that a replay or a discard of the letter will address.
  ShardId shard_of(const engine::RetainedEmit& retained, ShardId former) const {
    const std::optional<engine::Letter> letter = engine::read_letter(retained.record);
    const bool is_for_entity = letter && letter->kind != engine::LetterKind::emit && !letter->id.issuer();
    return is_for_entity ? layout_.home(letter->entity) : ShardId{former.value % layout_.shard_count()};
  }

  void add(std::uint32_t shard, const Position& position) {
    const std::vector<journal::OffsetRange> ranges = engine::ranges_of(position);
    std::vector<journal::SourceProgress> pieces;
    engine::add_progress(position, ranges, items_per_record, pieces);
    for (const journal::SourceProgress& piece : pieces)
      additions_.add({type_, ShardId{shard}}, journal::CheckpointPart{{&piece, 1}, {}, {}});
  }

  void add_to_all(const journal::RecordBody& body) {
    for (ShardId shard{0}; shard.value < layout_.shard_count(); ++shard.value)
      additions_.add({type_, shard}, body);
  }

  const Layout& layout_;
  const std::span<ShardLedgers* const> former_;
  const TypeNumber type_ = former_.front()->file.log_shard().type;
  Additions& additions_;
};

}  // namespace

Result<void> move_ledgers(const Layout& layout, std::span<ShardLedgers* const> former,
                          const MovedTells& tells, journal::Sequence first, std::span<Bookmark> bookmarks,
                          Additions& additions) {
  LedgerMover mover(layout, former, additions);
  SHOAL_TRYV(mover.move_positions(tells, bookmarks));
  SHOAL_TRYV(mover.move_watermarks());
  mover.move_crashes();
  mover.move_annotations();
  return mover.move_letters(first);
}

}  // namespace shoal::backup
