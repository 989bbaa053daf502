// The module of the rows that switch entities under load. A `vehicle` has about 120 bytes of state as JSON,
// and each `trip` changes it.

#include <cstdint>
#include <string>

#include "shoal/json.hpp"
#include "shoal/shoal.hpp"

namespace {

struct Trip {
  std::string origin;
  std::string destination;
  std::int64_t distance_km = 0;
  std::int64_t delay_minutes = 0;
  SHOAL_FIELDS(Trip, origin, destination, distance_km, delay_minutes)
};

struct Vehicle {
  std::uint64_t trips = 0;
  std::int64_t distance_km = 0;
  std::int64_t delay_minutes = 0;
  std::string last_origin;
  std::string last_destination;
  SHOAL_FIELDS(Vehicle, trips, distance_km, delay_minutes, last_origin, last_destination)

  void on(shoal::Context& ctx, const Trip& trip) {
    ++trips;
    distance_km += trip.distance_km;
    delay_minutes += trip.delay_minutes;
    last_origin = trip.origin;
    last_destination = trip.destination;
    if (ctx.expects_reply()) ctx.reply(shoal::Raw{std::to_string(trips)});
  }
};

}  // namespace

SHOAL_MODULE("swap_bench", "1.0.0",
             shoal::entity<Vehicle>("vehicle").state(shoal::json).on<Trip>("trip", shoal::json))
