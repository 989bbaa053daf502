#include "host/features/backup/turn_pause.hpp"

#include <condition_variable>
#include <mutex>

#include "host/engine/lane.hpp"
#include "host/features/backup/routes/backup_routes.hpp"
#include "host/services/host_parts.hpp"

namespace shoal::control {

struct TurnPause::Gate {
  using Clock = std::chrono::steady_clock;

  void pass() {
    std::unique_lock lock(mutex);
    for (Clock::time_point until = opens_at; Clock::now() < until; until = opens_at)
      changed.wait_until(lock, until);
  }

  std::mutex mutex;
  std::condition_variable changed;
  Clock::time_point opens_at;
};

TurnPause::TurnPause(engine::LaneGroup& lanes) : lanes_(lanes), gate_(std::make_shared<Gate>()) {}

void TurnPause::set(std::chrono::milliseconds duration) {
  {
    const std::lock_guard lock(gate_->mutex);
    const Gate::Clock::time_point now = Gate::Clock::now();
    if (now < gate_->opens_at && now + duration > gate_->opens_at) return;
    gate_->opens_at = now + duration;
  }
  gate_->changed.notify_all();
  if (duration.count() == 0) return;
  lanes_.on_each_lane([gate = gate_](engine::Lane& lane) {
    lane.submit_pending();
    gate->pass();
  });
}

void add_backup(HostParts& host) {
  auto& pause = host.features.make<TurnPause>(host.lanes);
  add_journal_routes(host.routes,
                     [&pause](std::chrono::milliseconds duration, const management::Callback<void>& done) {
                       pause.set(duration);
                       done(success());
                     });
}

}  // namespace shoal::control
