#pragma once
// A WatermarkReport carries the committed watermarks of one shard to the other lanes (worker threads) and
// hosts. See ../watermarks.md.

#include <cstdint>

#include "host/lanes/messages/entity_ref.hpp"
#include "journal/watermarks.hpp"

namespace shoal::lanes {

using journal::no_watermark;
using journal::Watermarks;

// A lane repeats its reports to the other members at this interval.
inline constexpr std::int64_t watermark_repeat_ns = 1'000'000'000;

struct WatermarkReport {
  TypeNumber type{};
  ShardId shard{};
  Watermarks watermarks{};
  bool is_memory_full = false;  // the memory for rows is full on the shard's host
  bool has_stash = false;       // an entity of the shard has stashed input

  bool operator==(const WatermarkReport&) const = default;
};

}  // namespace shoal::lanes
