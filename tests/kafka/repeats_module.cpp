// Emits each toll of a booth, unless one with the same amount has passed within two seconds.

#include <chrono>
#include <cstdint>
#include <string>

#include "shoal/json.hpp"
#include "shoal/rows.hpp"
#include "shoal/shoal.hpp"

namespace {

struct Toll {
  std::string booth;
  std::int64_t time_ms = 0;
  std::int64_t cents = 0;
  SHOAL_FIELDS(Toll, booth, time_ms, cents)

  std::string entity_id() const { return booth; }
  std::int64_t event_time() const { return time_ms; }
};

struct Booth {
  shoal::Set<std::int64_t> seen{"seen", {.time_to_live = std::chrono::seconds(2)}};
  SHOAL_FIELDS(Booth, seen)

  void on(shoal::Context& ctx, const Toll& toll) const {
    if (toll.cents > 0 && seen.insert(ctx, toll.cents)) ctx.emit("totals", ctx.id(), toll);
  }
};

}  // namespace

SHOAL_MODULE("repeats", "1.0.0", shoal::entity<Booth>("booth").on<Toll>("toll", shoal::json))
