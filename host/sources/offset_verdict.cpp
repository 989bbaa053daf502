#include "host/sources/offset_verdict.hpp"

#include <fmt/core.h>

namespace shoal::sources {

namespace {

std::string how_to_correct(const config::Source& source) {
  if (source.offsets == config::OffsetStorage::module) {
    return fmt::format("stop the host, correct the offset that module {} stores, and restart the host",
                       source.offsets_module);
  }
  if (!source.start_offsets.empty())
    return "correct start_offsets of the source with 'shoal apply', and restart the host";
  if (source.offsets == config::OffsetStorage::none) return "restart the host";
  return "stop the host, reset the group's offset with kafka-consumer-groups.sh, and restart the host";
}

std::string joined_targets(const std::map<std::string, Offset>& targets) {
  std::string options;
  for (const auto& [partition, offset] : targets)
    options += fmt::format("{}{}={}", options.empty() ? "" : " --to ", partition, offset.value);
  return options;
}

}  // namespace

std::string seek_options(const std::map<std::string, Offset>& targets) {
  return "--to " + joined_targets(targets);
}

std::string seek_commands(const std::string& source, const std::map<std::string, Offset>& targets) {
  return fmt::format(
      "'shoal source pause {0}', 'shoal source seek {0} --to {target} --yes' and 'shoal source resume {0}'",
      source, fmt::arg("target", joined_targets(targets)));
}

std::string seek_step(const std::string& source, const std::map<std::string, Offset>& targets) {
  return "to keep the states and continue with the first new record, run " + seek_commands(source, targets);
}

std::string reset_step(const std::string& source) {
  return fmt::format(
      "if the topic has the old records again, restore it as it was and restart the host, or erase the "
      "states with 'shoal source seek {} --to earliest --reset-state' instead",
      source);
}

OffsetVerdict judge_offset(Offset next, kafka::Watermarks log, const config::Source& source,
                           bool is_durable) {
  OffsetVerdict verdict;
  if (next > log.high) {
    verdict.reason =
        fmt::format("the next offset {} is beyond the end offset {}: the topic was truncated or recreated{}",
                    next.value, log.high.value, is_durable ? "" : "; " + how_to_correct(source));
    return verdict;
  }
  verdict.at = next < log.low ? log.low : next;
  verdict.kind = OffsetVerdict::Kind::resume;
  if (next >= log.low) return verdict;  // the offset is still in the log
  verdict.lost = static_cast<std::uint64_t>(log.low.value - next.value);
  verdict.reason = fmt::format(
      "offsets {} to {} were deleted (retention or DeleteRecords): up to {} records were never read",
      next.value, log.low.value - 1, verdict.lost);
  if (source.lost_records == config::LostRecords::skip) return verdict;
  verdict.kind = OffsetVerdict::Kind::hold;
  verdict.reason += fmt::format(
      "; to resume at offset {}, set lost_records = \"continue\" in the source and run 'shoal apply'",
      log.low.value);
  return verdict;
}

}  // namespace shoal::sources
