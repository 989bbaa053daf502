#pragma once
// MemoryShedder measures the process's resident memory, and passes the decisions of MemoryPressure to the
// lanes, which shed (passivate) the entities above their limits. Without pressure, the lanes are not
// involved.
//
// A lane has at most one outstanding command. The decisions that are made meanwhile are merged, so a stuck
// lane delays no other. `poll` runs on the control thread, the lanes reply on their own threads, and any
// thread may call `status`.

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "host/api/status.hpp"
#include "host/engine/entities/memory/shed_command.hpp"
#include "host/features/memory/memory_pressure.hpp"

namespace shoal::control {

class MemoryShedder {
 public:
  using Clock = std::chrono::steady_clock;
  using OnShed = std::function<void(const engine::ShedCandidates&)>;

  struct Options {
    MemoryPressure::Options pressure;  // a limit or a `shed_percent` of 0 disables the shedder
    std::chrono::milliseconds interval{50};
    std::uint32_t lane_count = 0;
    std::function<std::uint64_t()> used_bytes;  // returns the memory usage of the process
    // Has the lane run the command, and then the callback.
    std::function<void(std::uint32_t lane, const engine::ShedCommand&, OnShed)> shed;
    std::function<void(const std::string&)> warn;
    std::function<void(const std::string&)> inform;
  };

  explicit MemoryShedder(Options options);

  // Call it periodically. [control]
  void poll(Clock::time_point now);

  // The result has no `shed_total`, which the types count.
  management::MemoryStatus status() const;

 private:
  // A lane's latest reply, which may arrive after the shedder is destroyed.
  struct Reply {
    void receive(const engine::ShedCandidates& candidates);

    std::atomic<bool> is_outstanding = false;
    std::atomic<bool> has_no_candidates = false;
    std::atomic<std::uint64_t> reusable_bytes = 0;
    std::uint64_t entities_max = 0;  // since the lane has last released memory [lane]
  };
  struct LaneState {
    std::optional<engine::ShedCommand> unsent;
    std::shared_ptr<Reply> reply = std::make_shared<Reply>();
  };

  void measure(Clock::time_point now);
  void report(std::uint64_t process_bytes, bool was_high);

  Options options_;
  MemoryPressure pressure_;
  std::vector<LaneState> lanes_;
  Clock::time_point measured_at_{};
  Clock::time_point check_due_{};
  bool warned_of_no_candidates_ = false;  // since the pressure began
  mutable std::mutex mutex_;
  management::MemoryStatus status_;
};

}  // namespace shoal::control
