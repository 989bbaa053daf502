// The C++ twin of fleet.py, with the same messages and stored data.

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "shoal/json.hpp"
#include "shoal/rows.hpp"
#include "shoal/shoal.hpp"
#include "shoal/windows.hpp"

namespace {

using namespace std::chrono_literals;

constexpr std::string_view language = "c++";

struct Flight {
  std::string origin;
  std::string dest;
  std::int64_t distance = 0;
  shoal::Timestamp time_hour;
  std::int64_t minute = 0;
  std::optional<std::int64_t> arr_delay;
  SHOAL_FIELDS(Flight, origin, dest, distance, time_hour, minute, arr_delay)

  shoal::Timestamp event_time() const { return time_hour + std::chrono::minutes(minute); }
};

struct Leg {
  shoal::Timestamp departure;
  std::string dest;
  std::optional<std::int64_t> arr_delay;
  SHOAL_FIELDS(Leg, departure, dest, arr_delay)
};

struct Route {
  std::int64_t flights = 0;
  SHOAL_FIELDS(Route, flights)
  SHOAL_DEFAULTED(Route, flights)
};

struct Day {
  std::string opened_by;
  double delay_quarters = 0;
  std::map<std::int64_t, std::int64_t> by_hour;
  SHOAL_FIELDS(Day, opened_by, delay_quarters, by_hour)
  SHOAL_DEFAULTED(Day, opened_by, delay_quarters, by_hour)
};

struct Get {};

struct Airport {
  std::int64_t days_closed = 0;
  shoal::Windows<Day> days{"days", shoal::tumbling(24h, 5h)};
  SHOAL_FIELDS(Airport, days_closed, days)
  SHOAL_DEFAULTED(Airport, days_closed)

  void on(shoal::Context& ctx, const Leg& leg) const {
    days.add(ctx, [&](Day& day) {
      if (day.opened_by.empty()) day.opened_by = language;
      day.delay_quarters += static_cast<double>(leg.arr_delay.value_or(0)) / 4;
      ++day.by_hour[leg.departure.time_since_epoch() % 24h / 1h];
    });
  }

  void on_alarm(shoal::Context& ctx) {
    days.close(ctx, [&](shoal::Window window, const Day& day) {
      ctx.emit("days", ctx.id(), std::tuple(language, ++days_closed, window.start, day));
    });
  }

  void on(shoal::Context& ctx, const Get&) const { ctx.reply(days_closed); }
};

struct Aircraft {
  using Airports = std::tuple<std::string, std::string>;

  std::int64_t flights = 0;
  std::int64_t miles = 0;
  std::optional<Leg> first;
  shoal::Deque<Leg> recent{"recent"};
  shoal::Map<Airports, Route> routes{"routes"};
  SHOAL_FIELDS(Aircraft, flights, miles, first, recent, routes)
  SHOAL_DEFAULTED(Aircraft, flights, miles)

  void on(shoal::Context& ctx, const Flight& flight) {
    const Leg leg{flight.event_time(), flight.dest, flight.arr_delay};
    ++flights;
    miles += flight.distance;
    if (!first) first = leg;
    recent.push_back(ctx, leg);
    if (recent.size(ctx) > 5) recent.pop_front(ctx);
    const Route route = routes.update(ctx, {flight.origin, flight.dest}, [](Route& one) { ++one.flights; });
    const Leg oldest = recent.front(ctx).value();
    ctx.emit("legs", ctx.id(), std::tuple(language, flights, route.flights, oldest.departure));
    ctx.tell({"airport", flight.dest}, "leg", leg);
  }

  void on(shoal::Context& ctx, const Get&) const {
    std::vector<Leg> legs;
    recent.scan(ctx, [&](const Leg& leg) { legs.push_back(leg); });
    std::map<std::string, std::int64_t> counts;
    routes.scan(ctx, [&](const Airports& key, const Route& route) {
      counts[std::get<0>(key) + "-" + std::get<1>(key)] = route.flights;
    });
    ctx.reply(std::tuple(flights, miles, first, legs, counts));
  }
};

}  // namespace

SHOAL_MODULE(
    "fleet", "2.0.0",
    shoal::entity<Airport>("airport").on<Leg>("leg", shoal::json).on<Get>("get", shoal::json),
    shoal::entity<Aircraft>("aircraft").on<Flight>("flight", shoal::json).on<Get>("get", shoal::json))
