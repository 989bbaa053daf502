#pragma once
// MemoryShedder monitors the process's memory and, under pressure, sheds (passivates) the longest idle
// entities across all lanes. Usage is the resident memory, minus the memory of ended entities that the lanes
// can reuse.
//
// In one round the shedder measures the usage, has the lanes count their idle entities, selects the longest
// idle entities, and has the lanes passivate them. The next round starts at least a second later. Without
// pressure, a round ends after the measurement. A lane that is stuck or has stopped delays the round, but
// blocks no thread.
//
// `poll` runs on the control thread, the lanes reply on their own threads, and any thread may call `status`.

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "host/api/status.hpp"
#include "host/engine/entities/memory/shedding.hpp"
#include "host/features/memory/memory_pressure.hpp"

namespace shoal::control {

class MemoryShedder {
 public:
  using Clock = std::chrono::steady_clock;

  struct Options {
    MemoryPressure::Options pressure;
    std::chrono::milliseconds interval{5'000};
    std::uint32_t lane_count = 0;
    std::function<std::uint64_t()> used_bytes;  // returns the memory usage of the process
    // The following two functions forward to the given lane's `engine::Shedding`.
    std::function<void(std::uint32_t lane, std::uint32_t now_tick, engine::Shedding::OnCensus)> count;
    std::function<void(std::uint32_t lane, const engine::ShedCommand&, engine::Shedding::Shed)> shed;
    std::function<std::string(engine::TypeNumber)> name_of;
    std::function<void(const std::string&)> warn;
    std::function<void(const std::string&)> inform;
  };

  explicit MemoryShedder(Options options);

  // Call it periodically. [control]
  void poll(Clock::time_point now);

  management::MemoryStatus status() const;
  // How many entities of a type were passivated because of memory pressure.
  std::uint64_t shed_total(engine::TypeNumber type) const;

 private:
  // The lanes' replies in one round. They may arrive after the shedder is destroyed.
  struct Round {
    std::mutex mutex;
    std::uint32_t outstanding = 0;
    std::vector<engine::IdleCensus> census;  // indexed by lane
    std::uint64_t reusable_bytes = 0;
    std::map<engine::TypeNumber, std::uint64_t> shed;
  };
  enum class Step { idle, counting, shedding };

  void begin_count(Clock::time_point now);
  void choose();
  void finish_round(Clock::time_point now);
  void update_pressure(std::uint64_t used_bytes, std::uint64_t reusable_bytes);
  void log_round(std::uint64_t used_bytes);
  std::string text_of(std::uint64_t bytes) const;

  Options options_;
  MemoryPressure pressure_;
  Clock::time_point check_due_{};
  Step step_ = Step::idle;
  std::shared_ptr<Round> round_;
  std::uint32_t now_tick_ = 0;
  std::uint64_t used_before_ = 0;                          // the usage at the start of the round
  bool warned_of_no_candidates_ = false;                   // a warning was logged since the pressure began
  std::map<engine::TypeNumber, std::uint64_t> last_shed_;  // passivation counts that are not logged yet
  std::uint32_t last_idle_ticks_ = 0;
  mutable std::mutex mutex_;
  management::MemoryStatus status_;
  std::map<engine::TypeNumber, std::uint64_t> shed_totals_;
};

}  // namespace shoal::control
