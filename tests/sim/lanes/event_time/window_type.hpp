#pragma once
// WindowType is the code of one stage's entities on one host. An entity has a row for each open window. Its
// alarm emits the window's sum and tells the next stage, and erases an entity without windows.

#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>

#include "tests/sim/lanes/event_time/time_bugs.hpp"

namespace shoal::sim::event_time {

class WindowType {
 public:
  WindowType(TimeRun& run, TimeBugs& bugs, std::size_t stage);
  WindowType(const WindowType&) = delete;
  WindowType& operator=(const WindowType&) = delete;

  // The result must not outlive this object.
  std::shared_ptr<const modules::EntityType> make() {
    return std::make_shared<modules::EntityType>(nullptr, table_, this);
  }

 private:
  shoal_status receive(const shoal_turn* turn, std::uint64_t value);
  shoal_status close_window(const shoal_turn* turn);
  void touch(const shoal_turn* turn);
  void add(const shoal_turn* turn, std::uint64_t value);
  void set_alarm(const shoal_turn* turn, std::int64_t window_end_ms);
  void pass_on(const shoal_turn* turn, std::uint64_t number);
  void tell_next(const shoal_turn* turn, shoal_bytes value);
  shoal_status end(const shoal_turn* turn);
  void check(shoal_status status);

  TimeRun& run_;
  TimeBugs& bugs_;
  const std::size_t stage_;
  shoal_entity_type table_{};
};

}  // namespace shoal::sim::event_time
