// Later versions of the module `aircraft`, one for each value of EDITION. All count flights as it does.

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>

#include "releases/release.hpp"
#include "shoal/json.hpp"
#include "shoal/shoal.hpp"

namespace {

enum class Edition : std::uint8_t {
  new_field,  // counts `legs`, too
  new_state,  // state version 2 has the delay in seconds
  picky,      // the same, but it can't load an aircraft with an odd number of flights
  crashing,   // ends the process in its turns
  released,   // is linked with one of the releases in releases/
};
constexpr Edition edition = Edition::EDITION;

struct Flight {
  std::optional<double> dep_time;
  std::optional<double> arr_delay;
  double distance = 0;
  std::string dest;
  std::string time_hour;
  SHOAL_FIELDS(Flight, dep_time, arr_delay, distance, dest, time_hour)
};

struct Alert {
  std::string_view tailnum, time_hour, dest;
  double arr_delay;
  SHOAL_FIELDS(Alert, tailnum, time_hour, dest, arr_delay)
};

struct Summary {};

// The fields that all state versions have.
struct Airframe {
  static shoal::Admission admit(const shoal::Record& record) {
    const std::string_view tailnum = record.key().value_or("");
    if (tailnum.empty() || tailnum == "NA")
      return shoal::Admission::dead_letter("the flight has no tail number");
    return shoal::Admission::accept();
  }

  // Returns the delay in minutes.
  double fly(shoal::Context& ctx, const Flight& flight) {
    if (edition == Edition::crashing) std::abort();
    ++flights;
    legs = legs.value_or(0) + 1;
    if (!flight.dep_time) {
      ++cancelled;
      return 0;
    }
    if constexpr (edition == Edition::released) {
      distance_miles += checked_miles(ctx.id(), flight.distance);
    } else {
      distance_miles += flight.distance;
    }
    airport = flight.dest;
    if (!flight.arr_delay) return 0;
    const double delay = *flight.arr_delay;
    longest_delay_minutes = std::max(longest_delay_minutes.value_or(delay), delay);
    if (delay >= 180) ctx.emit("alerts", ctx.id(), Alert{ctx.id(), flight.time_hour, flight.dest, delay});
    return delay;
  }

  std::int64_t flights = 0;
  std::int64_t cancelled = 0;
  double distance_miles = 0;
  std::optional<std::string> airport;
  std::optional<double> longest_delay_minutes;
  std::optional<std::int64_t> legs;
};

struct InMinutes : Airframe {
  double arr_delay_minutes = 0;
  SHOAL_FIELDS(InMinutes, flights, cancelled, distance_miles, airport, arr_delay_minutes,
               longest_delay_minutes, legs)

  void on(shoal::Context& ctx, const Flight& flight) { arr_delay_minutes += fly(ctx, flight); }
  void on(shoal::Context& ctx, const Summary&) const {
    if (edition == Edition::crashing) std::abort();
    ctx.reply(*this);
  }
};

// The state and the reply of the first version.
struct WithoutLegs : InMinutes {
  SHOAL_FIELDS(WithoutLegs, flights, cancelled, distance_miles, airport, arr_delay_minutes,
               longest_delay_minutes)
  SHOAL_TRANSIENT(WithoutLegs, legs)

  using InMinutes::on;
  void on(shoal::Context& ctx, const Summary&) const { ctx.reply(*this); }
};

struct InSeconds : Airframe {
  double arr_delay_seconds = 0;
  SHOAL_FIELDS(InSeconds, flights, cancelled, distance_miles, airport, arr_delay_seconds,
               longest_delay_minutes, legs)

  void migrate(const InMinutes& older) {
    if (edition == Edition::picky && older.flights % 2 == 1) throw std::runtime_error("its flights are odd");
    static_cast<Airframe&>(*this) = older;
    arr_delay_seconds = 60 * older.arr_delay_minutes;
  }
  void revert(InMinutes& older) const {
    static_cast<Airframe&>(older) = *this;
    older.arr_delay_minutes = arr_delay_seconds / 60;
  }

  void on(shoal::Context& ctx, const Flight& flight) { arr_delay_seconds += 60 * fly(ctx, flight); }
  void on(shoal::Context& ctx, const Summary&) const { ctx.reply(*this); }
};

template <class Aircraft>
constexpr auto with_messages() {
  return shoal::entity<Aircraft>("aircraft")
      .template on<Flight>("flight", shoal::json)
      .template on<Summary>("summary", shoal::json);
}

template <Edition of>
constexpr auto aircraft() {
  if constexpr (of == Edition::new_state || of == Edition::picky) {
    return with_messages<InSeconds>().template state<InMinutes>(shoal::json);
  } else if constexpr (of == Edition::released) {
    return with_messages<WithoutLegs>();
  } else {
    return with_messages<InMinutes>();
  }
}

}  // namespace

SHOAL_MODULE("aircraft", "2.0.0", aircraft<edition>())
