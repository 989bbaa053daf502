// Two types that one topic of flights feeds: aircraft by the record's key, and airports by a field.

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include "shoal/json.hpp"
#include "shoal/shoal.hpp"

namespace {

struct Departure {
  std::int64_t number = 0;  // ascends in the order of production
  std::string origin;
  std::string dest;
  std::chrono::sys_seconds time_hour;
  std::optional<std::int64_t> arr_delay;
  std::optional<std::int64_t> distance;  // only in the second version of the schema
  SHOAL_FIELDS(Departure, number, origin, dest, time_hour, arr_delay, distance)

  const std::string& entity_id() const { return dest; }
};

struct DepartureTotals {
  std::int64_t flights = 0, numbers = 0, from_jfk = 0, seconds = 0, arrived = 0, delay = 0, distance = 0;
  SHOAL_FIELDS(DepartureTotals, flights, numbers, from_jfk, seconds, arrived, delay, distance)

  void add(const Departure& flight) {
    ++flights;
    numbers += flight.number;
    from_jfk += flight.origin == "JFK" ? 1 : 0;
    seconds += flight.time_hour.time_since_epoch().count();
    arrived += flight.arr_delay ? 1 : 0;
    delay += flight.arr_delay.value_or(0);
    distance += flight.distance.value_or(0);
  }
};

struct DepartingAircraft {
  DepartureTotals totals;
  std::int64_t last = -1;
  std::int64_t overtaken = 0;
  SHOAL_FIELDS(DepartingAircraft, totals, last, overtaken)

  void on(shoal::Context& ctx, const Departure& flight) {
    totals.add(flight);
    if (flight.number <= last) ++overtaken;
    last = flight.number;
    if (flight.arr_delay >= 120) ctx.emit("late", ctx.id(), flight);
  }
};

struct DestinationAirport {
  DepartureTotals totals;
  SHOAL_FIELDS(DestinationAirport, totals)

  void on(shoal::Context&, const Departure& flight) { totals.add(flight); }
};

}  // namespace

SHOAL_MODULE("departures", "1.0.0",
             shoal::entity<DepartingAircraft>("aircraft").on<Departure, void>("flight", shoal::json),
             shoal::entity<DestinationAirport>("airport").on<Departure, void>("flight", shoal::json))
