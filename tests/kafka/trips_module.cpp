// Entities that list the trips that reach them by key, origin, destination or driver. EDITION selects how a
// departure names its entity: with bugs, without them, or not at all.
#include <cstdint>
#include <cstdlib>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include "shoal/json.hpp"
#include "shoal/shoal.hpp"

namespace {

enum class Edition { faulty, fixed, keyed };
constexpr Edition edition = Edition::EDITION;

template <Edition built>
struct DepartureOf {
  std::int64_t number = 0;
  std::optional<std::string> origin;
  SHOAL_FIELDS(DepartureOf, number, origin)

  std::optional<std::string> entity_id() const
    requires(built != Edition::keyed)
  {
    if (built == Edition::fixed) return origin.value_or("nowhere").substr(0, 8);
    if (origin == "throw") throw std::runtime_error("the origin is unknown");
    if (origin == "crash") std::abort();
    return origin;
  }
};
using Departure = DepartureOf<edition>;

struct Arrival {
  std::int64_t number = 0;
  std::string destination;
  SHOAL_FIELDS(Arrival, number, destination)
  std::string_view entity_id() const { return destination; }
};

struct Shift {
  std::int64_t number = 0;
  std::int32_t driver = 0;
  SHOAL_FIELDS(Shift, number, driver)
  std::int32_t entity_id() const { return driver; }
};

struct GetTrips {};

// An arrival is listed with a negative number, and a tombstone as 0.
struct Trips {
  std::vector<std::int64_t> numbers;
  SHOAL_FIELDS(Trips, numbers)

  void on(shoal::Context& ctx, const Departure& trip) {
    if (edition == Edition::faulty && trip.origin == "refuse") return ctx.dead_letter("the origin is closed");
    numbers.push_back(trip.number);
  }
  void on(shoal::Context&, const Arrival& trip) { numbers.push_back(-trip.number); }
  void on(shoal::Context&, const Shift& trip) { numbers.push_back(trip.number); }
  void on(shoal::Context&, shoal::Tombstone) { numbers.push_back(0); }
  void on(shoal::Context& ctx, const GetTrips&) const { ctx.reply(*this); }
};

consteval auto trips(const char* name) {
  return shoal::entity<Trips>(name)
      .on<Departure>("departure", shoal::json)
      .on<Arrival>("arrival", shoal::json)
      .on<Shift>("shift", shoal::json)
      .on<GetTrips>("get", shoal::json);
}

}  // namespace

SHOAL_MODULE("trips", edition == Edition::faulty ? "1.0.0" : "1.1.0", trips("stop"), trips("driver"))
