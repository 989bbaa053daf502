#include "host/features/memory/memory_shedder.hpp"

#include <fmt/core.h>
#include <algorithm>
#include <array>
#include <cstdio>
#include <utility>

namespace shoal::control {

namespace {

constexpr double bytes_per_mebibyte = 1024.0 * 1024.0;
constexpr std::uint32_t ticks_per_second = 10;
// Allocators retain freed memory for a while (mimalloc for half a second). A measurement immediately after a
// round would therefore be too high and passivate too many entities.
constexpr std::chrono::seconds settle_time{1};
static_assert(engine::IdleSweep::tick_ns * ticks_per_second == 1'000'000'000);

std::string mebibytes(std::uint64_t bytes) {
  std::array<char, 40> text{};
  std::snprintf(text.data(), text.size(), "%.1f", static_cast<double>(bytes) / bytes_per_mebibyte);
  return text.data();
}

}  // namespace

MemoryShedder::MemoryShedder(Options options) : options_(std::move(options)), pressure_(options_.pressure) {
  if (options_.pressure.limit_bytes == 0) options_.pressure.shed_percent = 0;
  if (options_.pressure.shed_percent > 0) status_.limit_bytes = options_.pressure.limit_bytes;
}

void MemoryShedder::poll(Clock::time_point now) {
  if (options_.pressure.shed_percent == 0) return;
  if (step_ != Step::idle) {
    {
      const std::lock_guard lock(round_->mutex);
      if (round_->outstanding > 0) return;
    }
    if (step_ == Step::counting) return choose();
    finish_round(now);
  }
  if (now < check_due_) return;
  check_due_ = now + options_.interval;
  const std::uint64_t process_bytes = options_.used_bytes();
  // The lanes are asked for their reusable memory only if the usage is high enough for the answer to matter.
  if (pressure_.may_be_high(process_bytes)) return begin_count(now);
  update_pressure(process_bytes, 0);
}

// Updates the status, and logs any change in pressure and the result of the last round.
void MemoryShedder::update_pressure(std::uint64_t used_bytes, std::uint64_t reusable_bytes) {
  const auto change = pressure_.update(used_bytes);
  {
    const std::lock_guard lock(mutex_);
    status_.used_bytes = used_bytes;
    status_.reusable_bytes = reusable_bytes;
    status_.is_shedding = pressure_.is_high();
  }
  if (!last_shed_.empty()) log_round(used_bytes);
  if (change == MemoryPressure::Change::begins) {
    warned_of_no_candidates_ = false;
    options_.warn(fmt::format("memory: {} are in use: passivating entities until usage is below {} %",
                              text_of(used_bytes), options_.pressure.target_percent));
  } else if (change == MemoryPressure::Change::ends) {
    options_.inform(
        fmt::format("memory: {} are in use: no longer passivating entities", text_of(used_bytes)));
  }
}

std::string MemoryShedder::text_of(std::uint64_t bytes) const {
  const std::uint64_t percent = bytes / std::max<std::uint64_t>(1, options_.pressure.limit_bytes / 100);
  return fmt::format("{} of {} MiB ({} %)", mebibytes(bytes), mebibytes(options_.pressure.limit_bytes),
                     percent);
}

void MemoryShedder::log_round(std::uint64_t used_bytes) {
  std::uint64_t total = 0;
  std::string types;
  for (const auto& [type, count] : std::exchange(last_shed_, {})) {
    total += count;
    types += (types.empty() ? "" : ", ") + options_.name_of(type) + " " + std::to_string(count);
  }
  options_.inform(
      fmt::format("memory: passivated {} entities that were idle for at least {} s ({}): usage went from {} "
                  "to {} of {} MiB",
                  total, last_idle_ticks_ / ticks_per_second, types, mebibytes(used_before_),
                  mebibytes(used_bytes), mebibytes(options_.pressure.limit_bytes)));
}

void MemoryShedder::begin_count(Clock::time_point now) {
  now_tick_ = engine::IdleSweep::tick_of(
      std::chrono::duration_cast<std::chrono::nanoseconds>(now.time_since_epoch()).count());
  step_ = Step::counting;
  round_ = std::make_shared<Round>();
  round_->outstanding = options_.lane_count;
  round_->census.resize(options_.lane_count);
  for (std::uint32_t lane = 0; lane < options_.lane_count; ++lane) {
    options_.count(lane, now_tick_, [round = round_, lane](const engine::ShedCandidates& candidates) {
      const std::lock_guard lock(round->mutex);
      round->census[lane] = candidates.idle;
      round->reusable_bytes += candidates.reusable_bytes;
      --round->outstanding;
    });
  }
}

// Requires: all lanes have counted their idle entities.
void MemoryShedder::choose() {
  const auto census = std::exchange(round_, nullptr);
  step_ = Step::idle;
  const std::uint64_t process_bytes = options_.used_bytes();
  const std::uint64_t used_bytes = process_bytes - std::min(census->reusable_bytes, process_bytes);
  update_pressure(used_bytes, census->reusable_bytes);
  if (!pressure_.is_high()) return;
  used_before_ = used_bytes;
  std::uint64_t candidates = 0;
  for (const engine::IdleCensus& lane : census->census) candidates += lane.total();
  if (candidates == 0) {
    if (std::exchange(warned_of_no_candidates_, true)) return;
    return options_.warn(
        "memory: no entity can be passivated: give the host more memory, or set on_memory_pressure = "
        "\"passivate\" for types whose state can be restored");
  }
  const auto commands =
      engine::divide_shedding(census->census, pressure_.to_shed(used_bytes, candidates), now_tick_);
  last_idle_ticks_ = commands.front().some_from_ticks;
  step_ = Step::shedding;
  round_ = std::make_shared<Round>();
  round_->outstanding = options_.lane_count;
  for (std::uint32_t lane = 0; lane < options_.lane_count; ++lane) {
    options_.shed(lane, commands[lane],
                  [round = round_](const std::map<engine::TypeNumber, std::uint64_t>& shed) {
                    const std::lock_guard lock(round->mutex);
                    for (const auto& [type, count] : shed) round->shed[type] += count;
                    --round->outstanding;
                  });
  }
}

// Requires: all lanes have passivated the selected entities.
void MemoryShedder::finish_round(Clock::time_point now) {
  const auto ended = std::exchange(round_, nullptr);
  step_ = Step::idle;
  last_shed_ = ended->shed;
  check_due_ = std::max(check_due_, now + settle_time);
  const std::lock_guard lock(mutex_);
  for (const auto& [type, count] : ended->shed) {
    shed_totals_[type] += count;
    status_.shed_total += count;
  }
}

management::MemoryStatus MemoryShedder::status() const {
  const std::lock_guard lock(mutex_);
  return status_;
}

std::uint64_t MemoryShedder::shed_total(engine::TypeNumber type) const {
  const std::lock_guard lock(mutex_);
  const auto found = shed_totals_.find(type);
  return found == shed_totals_.end() ? 0 : found->second;
}

}  // namespace shoal::control
