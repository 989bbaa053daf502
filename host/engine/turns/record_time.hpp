#pragma once
// These functions set a Kafka record's event time, and compare it with the watermark. [any-thread]

#include <fmt/core.h>

#include <cstdint>
#include <string>
#include <string_view>

#include "host/config/config.hpp"
#include "host/engine/counters/dead_letter.hpp"
#include "journal/event_time.hpp"
#include "shoal/abi/entity.h"

namespace shoal::engine {

// Sets the record's time if that is its timestamp. RecordPreparer reads a message's time.
inline void stamp_record(shoal_record& record, const config::SourceTime& rules) {
  if (rules.kind != config::RecordTime::timestamp || record.timestamp_ms < 0) return;
  record.timing = SHOAL_TIMING_TIMED;
  record.event_time_ms = record.timestamp_ms;
}

inline bool is_record_behind(const shoal_record& record, std::int64_t watermark_ms) {
  return record.timing == SHOAL_TIMING_TIMED && record.event_time_ms < watermark_ms;
}

// Returns `no_time` if the record lacks a time. A record behind the watermark is only marked, because its
// turn decides whether it is late.
inline DeadLetterReason judge_record(shoal_record& record, const config::SourceTime& rules,
                                     std::int64_t watermark_ms) {
  if (record.timing == SHOAL_TIMING_NONE) return DeadLetterReason::no_time;
  if (!is_record_behind(record, watermark_ms)) return DeadLetterReason::none;
  using enum journal::Behind::IfLate;
  const bool runs = rules.late_records == config::LateRecords::run;
  record.behind = journal::Behind::of(record.event_time_ms, watermark_ms, runs ? run : refuse).bits();
  return DeadLetterReason::none;
}

inline constexpr std::string_view why_no_time =
    "the record has no timestamp: let its producer set one, or give the source time = \"message\"";

inline std::string why_late(std::int64_t behind_ms) {
  return fmt::format(
      "its time is {} ms below the watermark, and no open window has taken it: a greater lateness or "
      "idle_after "
      "prevents this; only a reset of the pipeline counts it in its window; if its handler checks "
      "ctx.is_timed(), "
      "late_records = \"run\" lets the replay of a record run it untimed",
      behind_ms);
}

}  // namespace shoal::engine
