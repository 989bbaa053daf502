#include "host/features/event_time/event_time.hpp"

#include <functional>
#include <utility>

#include "host/features/event_time/watermark_monitor.hpp"
#include "host/process/clock.hpp"

namespace shoal::control {

void add_event_time(HostParts& host, const LagMonitor& lag) {
  auto& watermarks = host.features.make<WatermarkMonitor>(
      WatermarkMonitor::Options{&host.config, &host.lanes, &host.types, &lag, &host.dead_letters});
  host.features.on_poll(
      [&](Features::Clock::time_point) { watermarks.poll(host.shards.view().get(), process::steady_ms()); });
  host.health.add_checks([&watermarks](HostHealth::Checks& checks) {
    if (management::Check check = watermarks.check(); !check.ok) checks.push_back(std::move(check));
  });
  host.health.add_warnings(std::bind_front(&WatermarkMonitor::add_warnings, &watermarks));
  host.health.add_status(
      [&watermarks](management::Status& status) { status.event_time = watermarks.status(); });
}

}  // namespace shoal::control
