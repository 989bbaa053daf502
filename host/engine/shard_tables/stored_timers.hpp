#pragma once
// A durable entity's one-shot timer is stored as a reminder whose name has a reserved prefix. reminders.md
// describes how it runs. [any-thread]

#include <string>
#include <string_view>

#include "cluster/version.hpp"

namespace shoal::engine {

// An earlier host would pass a stored timer to `on_reminder`.
inline constexpr cluster::Version stored_timers_version = 4;
inline constexpr std::string_view stored_timer_prefix = "shoal.timer.";

inline bool is_stored_timer(std::string_view reminder) { return reminder.starts_with(stored_timer_prefix); }
inline std::string reminder_of_timer(std::string_view timer) {
  return std::string(stored_timer_prefix).append(timer);
}
// Requires: `is_stored_timer(reminder)`.
inline std::string_view timer_of_reminder(std::string_view reminder) {
  return reminder.substr(stored_timer_prefix.size());
}

}  // namespace shoal::engine
