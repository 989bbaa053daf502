#pragma once
// These functions carry out the steps that a seek and the reset of a pipeline have in common. They block
// while they wait for the lanes and the state store, and fail with unavailable once `is_stopping` is true.
// [the seek thread]

#include <atomic>
#include <chrono>
#include <functional>
#include <future>
#include <memory>
#include <utility>

#include "host/api/callback.hpp"
#include "host/engine/group/lane_group.hpp"
#include "journal/state_store.hpp"

namespace shoal::control {

inline constexpr std::chrono::seconds seek_step_timeout{
    60};  // longer than the pause between two retransmissions
inline constexpr std::chrono::milliseconds seek_poll_interval{20};

// Calls `begin`, and waits for the result that it passes to its callback.
template <class T>
Result<T> await_lanes(const std::atomic<bool>& is_stopping,
                      const std::function<void(management::Callback<T>)>& begin) {
  const auto promise = std::make_shared<std::promise<Result<T>>>();
  std::future<Result<T>> future = promise->get_future();
  begin([promise](Result<T> result) { promise->set_value(std::move(result)); });
  const auto until = std::chrono::steady_clock::now() + seek_step_timeout;
  while (future.wait_for(seek_poll_interval) != std::future_status::ready) {
    if (is_stopping) return error(ErrorCode::unavailable, "the host is shutting down");
    if (std::chrono::steady_clock::now() >= until)
      return error(ErrorCode::deadline, "a lane has not answered: see the host's health checks");
  }
  return future.get();
}

// Erases all entities of the shard. `store` is null if states stay in memory. Fails like
// SourceCommands::begin_reset.
Result<void> reset_shard(engine::LaneGroup& group, journal::StateStore* store, const engine::OpenType& type,
                         ShardId shard, const std::atomic<bool>& is_stopping);

}  // namespace shoal::control
