// Analyses departure delays in event time: each airport's delays per hour, each day's worst hour, and the
// aircraft that are late three times within a day.

#include <chrono>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "shoal/json.hpp"
#include "shoal/sequence.hpp"
#include "shoal/shoal.hpp"
#include "shoal/windows.hpp"

namespace {

using namespace std::chrono_literals;

struct Flight {
  std::string origin;
  shoal::Timestamp time_hour;  // with `minute`, the scheduled departure
  int minute = 0;
  std::optional<int> dep_delay;  // in minutes; a cancelled flight has none
  SHOAL_FIELDS(Flight, origin, time_hour, minute, dep_delay)

  const std::string& entity_id() const { return origin; }
  shoal::Timestamp event_time() const { return time_hour + std::chrono::minutes(minute); }
};

struct Delays {
  int flights = 0;
  int minutes = 0;
  SHOAL_FIELDS(Delays, flights, minutes)
};

struct Hour {
  std::string airport;
  shoal::Timestamp start;
  Delays delays;
  SHOAL_FIELDS(Hour, airport, start, delays)

  // A total order, so that a maximum does not depend on the order of arrival.
  auto rank() const { return std::tie(delays.minutes, start, airport); }
};

struct Get {};

struct WorstHour;

struct Departures {
  shoal::Windows<Delays> hours{"hours", shoal::tumbling(1h)};
  SHOAL_FIELDS(Departures, hours)

  void on(shoal::Context& ctx, const Flight& flight) const {
    hours.add(ctx, [&](Delays& delays) {
      ++delays.flights;
      delays.minutes += flight.dep_delay.value_or(0);
    });
  }

  void on_alarm(shoal::Context& ctx) {
    hours.close(ctx, [&](shoal::Window window, const Delays& delays) {
      const Hour hour{std::string(ctx.id()), window.start, delays};
      ctx.emit("hours", ctx.id(), hour);
      ctx.tell<WorstHour>("all", hour);
    });
    if (hours.empty(ctx)) ctx.erase();
  }

  void on(shoal::Context& ctx, const Get&) const {
    std::vector<Hour> open;
    hours.scan(ctx, [&](shoal::Window window, const Delays& delays) {
      open.push_back({std::string(ctx.id()), window.start, delays});
    });
    ctx.reply(open);
  }
};

struct WorstHour {
  // A day starts at 05:00 UTC, which is midnight in New York's standard time.
  shoal::Windows<Hour> days{"days", shoal::tumbling(24h, 5h)};
  SHOAL_FIELDS(WorstHour, days)

  void on(shoal::Context& ctx, const Hour& hour) const {
    days.add(ctx, [&](Hour& worst) {
      if (worst.airport.empty() || hour.rank() > worst.rank()) worst = hour;
    });
  }

  void on_alarm(shoal::Context& ctx) {
    days.close(ctx, [&](shoal::Window, const Hour& worst) { ctx.emit("worst-hours", worst.airport, worst); });
    if (days.empty(ctx)) ctx.erase();
  }
};

struct LateAircraft {
  shoal::Sequence<shoal::Timestamp> late{"late", "LLL", 24h};
  SHOAL_FIELDS(LateAircraft, late)

  void on(shoal::Context& ctx, const Flight& flight) {
    if (flight.dep_delay >= 15) late.add(ctx, 'L', ctx.event_time());
    if (late.empty(ctx)) ctx.erase();
  }

  void on_alarm(shoal::Context& ctx) {
    late.release(ctx, [&](const auto& departures) { ctx.emit("late-aircraft", ctx.id(), departures); });
    if (late.empty(ctx)) ctx.erase();
  }
};

}  // namespace

SHOAL_MODULE("delays", "1.0.0",
             shoal::entity<Departures>("departures")
                 .on<Flight, void>("flight", shoal::json)
                 .on<Get, std::vector<Hour>>("get", shoal::json),
             shoal::entity<WorstHour>("worst-hour").on<Hour, void>("hour", shoal::json),
             shoal::entity<LateAircraft>("late-aircraft").on<Flight, void>("flight", shoal::json))
