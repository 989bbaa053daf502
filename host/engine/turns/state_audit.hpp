#pragma once
// StateAudit checks a sample of an event-sourced type's turns: the saved state must change only in `apply`,
// because a replay would lose any other change. It takes at most 0.5 % of a lane's time. [lane]

#include <cstddef>
#include <cstdint>
#include <vector>

#include "host/engine/messages/lane_clock.hpp"
#include "host/modules/entity_type.hpp"

namespace shoal::engine {

class StateAudit {
 public:
  bool is_due(std::int64_t now_ns) const { return now_ns >= due_ns_; }

  // Called before the handler.
  void begin(const modules::EntityType& type, const void* slot, std::int64_t now_ns) {
    type_ = &type;
    slot_ = slot;
    due_ns_ = now_ns;
    saves_left_ = 8;  // enough for three events
    has_stray_change_ = false;
    accept();
  }
  // Called before each `apply`, and after the handler.
  void check() {
    const bool was_saved = is_saved_;
    expected_.swap(current_);
    accept();
    has_stray_change_ = has_stray_change_ || (was_saved && is_saved_ && current_ != expected_);
  }
  // Called after each `apply`.
  void accept() {
    constexpr std::int64_t pause_per_ns = 200;
    constexpr std::size_t state_bytes_max = 1024 * 1024;
    const std::int64_t began_ns = steady_ns();
    current_.clear();
    is_saved_ =
        saves_left_-- > 0 && type_->behaviour.save(slot_, state_bytes_max, current_) == SHOAL_STATUS_OK;
    if (!is_saved_) saves_left_ = 0;
    due_ns_ += pause_per_ns * (steady_ns() - began_ns);
  }
  bool has_stray_change() const { return has_stray_change_; }

 private:
  const modules::EntityType* type_ = nullptr;
  const void* slot_ = nullptr;
  std::int64_t due_ns_ = 0;  // steady time
  int saves_left_ = 0;
  bool is_saved_ = false;
  bool has_stray_change_ = false;
  std::vector<std::uint8_t> current_;
  std::vector<std::uint8_t> expected_;
};

}  // namespace shoal::engine
