#pragma once
// SkipScope is what the functions that find and skip one shard's blockages share (see ../skipping.md). It
// also bounds the dead letters of one request. [lane]

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include "host/engine/counters/blockage.hpp"
#include "host/engine/inputs/lane_sources.hpp"
#include "host/engine/inputs/reply_run.hpp"
#include "host/engine/turns/dead_letter_record.hpp"

namespace shoal::engine {

// Whether to find only the blockages that deserve a health issue, which is cheap enough for each tick.
enum class BlockageSearch : std::uint8_t { for_issues, all };
// How many blockages of one kind are found in a shard.
inline constexpr std::size_t shard_blockages_max = 100;

struct SkipScope {
  static constexpr std::size_t letters_max = 1'024;
  static constexpr std::size_t bytes_max = 1024 * 1024;

  // The topic for the dead letters of the shard's outputs.
  std::optional<OutputIndex> letter_output() const {
    return ctx.table.dead_letter_routes.find(shard.type_number(), shard.type_number());
  }
  // The letter's id is derived from `identity`, which must be the same if the work is skipped again after a
  // crash. `error` must outlive the result.
  DeadLetterRecord::Cause cause(std::string_view error, std::string_view identity, LetterOrder order) const {
    return {.type = shard.generations().with_newest_state(),
            .reason = DeadLetterReason::skipped,
            .error = error,
            .stamp = {derive_letter_id(identity), order},
            .sender_type = shard.type().name,
            .secret = ctx.options.letter_secret};
  }
  // Counts a dead letter for `output`, or returns false if it has to wait for another request. A letter
  // without an output must not push an older one out of the log.
  bool admit(std::optional<OutputIndex> output, std::size_t letter_bytes) {
    if (letters >= letters_max || bytes >= bytes_max) return false;
    if (!output && shard.is_durable() && shard.journal()->emits().letter_capacity(2 * bytes_max) <= letters) {
      if (letters == 0)
        obstacle =
            "the shard's log has no space for more dead letters: discard some with 'shoal dead-letters "
            "discard', or provide a dead-letter topic that accepts them";
      return false;
    }
    ++letters;
    bytes += letter_bytes;
    return true;
  }
  // Reports a new dead letter.
  void report(const kafka::RecordCopy& letter) {
    ++skipped;
    outflow.messages().dead_letters().add_skipped(shard.type().name, entry_of(letter));
  }

  LaneContext& ctx;
  Outflow& outflow;
  LaneSources& sources;
  ReplyRun& replies;
  Shard& shard;
  std::size_t letters = 0;
  std::size_t bytes = 0;
  std::uint64_t skipped = 0;  // see SkipProgress
  std::string obstacle{};
};

}  // namespace shoal::engine
