#include "host/features/diagnostics/dead_letter_window.hpp"

#include <algorithm>
#include <functional>

namespace shoal::control {

namespace {

bool has_restarted(const DeadLetterWindow::Totals& before, const DeadLetterWindow::Totals& now) {
  return now.turns_succeeded < before.turns_succeeded ||
         !std::ranges::equal(now.dead_letters, before.dead_letters, std::greater_equal());
}

}  // namespace

std::optional<DeadLetterWindow::Excess> DeadLetterWindow::check(const Totals& now, std::int64_t now_ms) {
  if (has_restarted(samples_.empty() ? before_window_ : samples_.back().totals, now)) *this = {};
  for (; !samples_.empty() && now_ms - samples_.front().time_ms >= window_ms; samples_.pop_front())
    before_window_ = samples_.front().totals;
  if (samples_.empty() || now_ms - samples_.back().time_ms >= sample_interval_ms)
    samples_.push_back({now_ms, now});

  Excess excess{.inputs = now.turns_succeeded - before_window_.turns_succeeded};
  std::uint64_t most = 0;
  for (std::size_t index = 0; index < engine::dead_letter_reasons; ++index) {
    const auto reason = static_cast<engine::DeadLetterReason>(index);
    const std::uint64_t count = now.dead_letters[index] - before_window_.dead_letters[index];
    // A turn that refuses its message has succeeded, so that input is counted already.
    if (reason != engine::DeadLetterReason::refused_by_turn) excess.inputs += count;
    if (!engine::is_unintended(reason)) continue;
    excess.unintended += count;
    if (count <= most) continue;
    most = count;
    excess.commonest = reason;
  }
  if (excess.unintended * 100 <= excess.inputs * percent_max) return std::nullopt;
  return excess;
}

}  // namespace shoal::control
