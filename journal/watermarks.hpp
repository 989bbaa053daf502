#pragma once
// The event-time progress of one shard. A watermark W is a Unix time in milliseconds, and promises that
// nothing with a time below W follows. host/features/event_time/README.md describes the protocol.

#include <cstdint>

namespace shoal::journal {

inline constexpr std::int64_t no_watermark = -1;  // promises nothing

// No watermark decreases within an epoch.
struct Watermarks {
  bool is_resetting() const { return epoch % 2 == 1; }

  std::uint64_t epoch = 0;  // a reset of the pipeline increases it when it begins, and again when it ends
  // The records of the shard's partitions below this time have run, in whichever shard.
  std::int64_t partitions_ms = no_watermark;
  std::int64_t input_ms = no_watermark;   // all of the shard's timed input below this time has run
  std::int64_t output_ms = no_watermark;  // its receivers have committed all of its tells below this time

  friend bool operator==(const Watermarks&, const Watermarks&) = default;
};

}  // namespace shoal::journal
