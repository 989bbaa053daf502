#include "host/command/output/event_time_text.hpp"

#include <fmt/core.h>

#include "host/api/issue_text.hpp"
#include "host/command/output/text_table.hpp"

namespace shoal::command {
namespace {

// It never rounds down, so that the disorder shown is enough as a lateness.
std::string span_cell(std::int64_t span_ms) {
  if (span_ms < 1'000) return fmt::format("{} ms", span_ms);
  const std::int64_t seconds = (span_ms - 1) / 1'000 + 1;
  if (seconds % 3'600 == 0) return fmt::format("{} h", seconds / 3'600);
  return seconds % 60 == 0 ? fmt::format("{} min", seconds / 60) : fmt::format("{} s", seconds);
}

std::string hold_cell(const management::WatermarkStatus& type) {
  if (type.is_held_elsewhere)
    return fmt::format("another host: run '{}'", management::why_command(type.type));
  return type.held_by ? fmt::format("{} ({})", type.held_by->cause, type.held_by->host) : "-";
}

}  // namespace

std::string event_time_tables(const management::EventTimeStatus& status) {
  Rows types{{"TIMED TYPE", "WATERMARK", "UNCHANGED", "HELD BY"}};
  for (const management::WatermarkStatus& type : status.types) {
    types.push_back({type.type, type.watermark_ms ? management::utc_text(*type.watermark_ms) : "none",
                     type.unchanged_ms < 1'000 ? "-" : management::duration_text(type.unchanged_ms),
                     hold_cell(type)});
  }
  Rows sources{
      {"TIMED SOURCE", "LATENESS", "DISORDER", "LATE", "NO TIME", "FUTURE", "IDLE AFTER", "IDLE", "ALIGNED"}};
  for (const management::SourceTimeStatus& source : status.sources) {
    sources.push_back({source.source, span_cell(source.lateness_ms), span_cell(source.disorder_max_ms),
                       std::to_string(source.late_total), std::to_string(source.no_time_total),
                       std::to_string(source.future_total),
                       source.idle_after_ms ? span_cell(*source.idle_after_ms) : "never",
                       std::to_string(source.idle_partitions), std::to_string(source.aligned_partitions)});
  }
  return table_below(types) + table_below(sources);
}

}  // namespace shoal::command
