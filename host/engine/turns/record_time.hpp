#pragma once
// These functions decide whether a Kafka record gets a timed turn, an untimed turn, or none. [any-thread]

#include <fmt/core.h>

#include <cstdint>
#include <string>

#include "host/config/config.hpp"
#include "host/engine/counters/dead_letter.hpp"
#include "shoal/abi/entity.h"

namespace shoal::lanes {

// Sets the record's time if that is its timestamp. RecordPreparer reads a message's time.
inline void stamp_record(shoal_record& record, const config::SourceTime& rules) {
  if (rules.kind != config::RecordTime::timestamp || record.timestamp_ms < 0) return;
  record.timing = SHOAL_TIMING_TIMED;
  record.event_time_ms = record.timestamp_ms;
}

inline bool is_record_late(const shoal_record& record, std::int64_t watermark_ms) {
  return record.timing == SHOAL_TIMING_TIMED && record.event_time_ms < watermark_ms;
}

// Makes a late record untimed. Returns the reason if the record is a dead letter.
inline DeadLetterReason judge_record(shoal_record& record, const config::SourceTime& rules,
                                     std::int64_t watermark_ms) {
  if (record.timing == SHOAL_TIMING_NONE) return DeadLetterReason::no_time;
  if (!is_record_late(record, watermark_ms)) return DeadLetterReason::none;
  record.timing = SHOAL_TIMING_UNTIMED;
  return rules.late_records == config::LateRecords::run ? DeadLetterReason::none : DeadLetterReason::late;
}

// Returns the error of such a dead letter.
inline std::string why_untimely(const shoal_record& record, std::int64_t watermark_ms) {
  if (record.timing == SHOAL_TIMING_NONE)
    return "the record has no timestamp: let its producer set one, or give the source time = \"message\"";
  return fmt::format(
      "its time is {} ms below the watermark: a greater lateness or idle_after prevents this; only a reset "
      "of the pipeline counts it in its window; if its handler checks ctx.is_timed(), late_records = \"run\" "
      "lets a replay run it untimed",
      watermark_ms - record.event_time_ms);
}

}  // namespace shoal::lanes
