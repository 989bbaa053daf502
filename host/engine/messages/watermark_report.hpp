#pragma once
// A WatermarkReport carries the committed watermarks of one shard to the other lanes and hosts. See
// ../watermarks.md.

#include <cstdint>

#include "host/engine/messages/entity_ref.hpp"
#include "journal/watermarks.hpp"

namespace shoal::engine {

using journal::no_watermark;
using journal::Watermarks;

// A lane repeats its reports to the other members at this interval.
inline constexpr std::int64_t watermark_repeat_ns = 1'000'000'000;

// Special values of WatermarkReport::awaited_ms.
inline constexpr std::int64_t awaits_any_advance = no_watermark;
inline constexpr std::int64_t awaits_no_advance = INT64_MAX;

struct WatermarkReport {
  TypeNumber type{};
  ShardId shard{};
  Watermarks watermarks{};
  bool is_memory_full = false;                   // the memory for rows is full on the shard's host
  bool has_stash = false;                        // an entity of the shard has stashed input
  std::int64_t awaited_ms = awaits_any_advance;  // the shard waits for the watermarks to pass this time

  bool operator==(const WatermarkReport&) const = default;
};

}  // namespace shoal::engine
