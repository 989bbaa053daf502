#include "host/sources/input_times.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <sstream>

namespace shoal::sources {

void InputTimes::track(const std::string& partition, bool is_read_here) {
  const std::lock_guard lock(mutex_);
  entries_[partition].is_read_here = is_read_here;
}

void InputTimes::update(const std::string& partition, Entry entry) {
  const std::lock_guard lock(mutex_);
  const auto found = entries_.find(partition);
  if (found != entries_.end() && found->second.is_read_here == entry.is_read_here) found->second = entry;
}

void InputTimes::set_own(const std::string& partition, std::int64_t unix_ms) {
  update(partition, {unix_ms, true});
}

std::int64_t InputTimes::earliest_ms() const {
  const std::lock_guard lock(mutex_);
  std::int64_t unix_ms = INT64_MAX;
  for (const auto& [partition, entry] : entries_) unix_ms = std::min(unix_ms, entry.unix_ms);
  return unix_ms;
}

std::string InputTimes::encode_own() const {
  const std::lock_guard lock(mutex_);
  std::string report;
  for (const auto& [partition, entry] : entries_) {
    if (entry.is_read_here) report += fmt::format("{} {}\n", partition, entry.unix_ms);
  }
  return report;
}

void InputTimes::merge(const std::string& report) {
  std::istringstream lines(report);
  std::string partition;
  for (std::int64_t unix_ms = 0; lines >> partition >> unix_ms && unix_ms >= 0;)
    update(partition, {unix_ms, false});
}

}  // namespace shoal::sources
