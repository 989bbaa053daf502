// A pipeline of two stages for resharding. A plane counts its destinations in rows, and tells the route,
// which counts its flights per day.

#include <chrono>
#include <string>

#include "shoal/json.hpp"
#include "shoal/rows.hpp"
#include "shoal/shoal.hpp"
#include "shoal/windows.hpp"

namespace {

using namespace std::chrono_literals;

struct Flight {
  std::string route;  // empty if the record only advances the watermark
  std::int64_t time_ms = 0;
  SHOAL_FIELDS(Flight, route, time_ms)

  std::int64_t event_time() const { return time_ms; }
};

struct Count {
  std::int64_t start_ms = 0;
  std::int64_t count = 0;
  SHOAL_FIELDS(Count, start_ms, count)
};

struct Plane {
  std::int64_t flights = 0;
  shoal::Map<std::string, std::int64_t> routes{"routes"};
  SHOAL_FIELDS(Plane, flights, routes)

  void on(shoal::Context& ctx, const Flight& flight) {
    if (flight.route.empty()) return;
    const std::int64_t on_route = routes.get(ctx, flight.route).value_or(0) + 1;
    routes.put(ctx, flight.route, on_route);
    ++flights;
    ctx.emit("flown", std::string(ctx.id()) + " " + flight.route, Count{0, on_route});
    ctx.tell({"route", flight.route}, "flight", flight, {.codec = &shoal::json});
  }
};

struct Route {
  std::int64_t flights = 0;  // a late turn changes it too, and is undone
  std::int64_t ticks = 0;
  shoal::Windows<std::int64_t> days{"days", shoal::tumbling(24h, 2h)};
  SHOAL_FIELDS(Route, flights, ticks, days)

  void on(shoal::Context& ctx, const Flight&) {
    if (++flights == 1) ctx.set_reminder("tick", {.due = shoal::Timestamp{1ms}, .interval = 1s});
    days.add(ctx, [](std::int64_t& count) { ++count; });
  }
  void on_reminder(shoal::Context&, const shoal::Reminder&) { ++ticks; }
  void on_alarm(shoal::Context& ctx) const {
    days.close(ctx, [&](shoal::Window day, std::int64_t count) {
      ctx.emit("days", ctx.id(), Count{day.start.time_since_epoch().count(), count});
    });
  }
};

}  // namespace

SHOAL_MODULE("routes", "1.0.0", shoal::entity<Plane>("plane").on<Flight, void>("flight", shoal::json),
             shoal::entity<Route>("route").on<Flight, void>("flight", shoal::json))
