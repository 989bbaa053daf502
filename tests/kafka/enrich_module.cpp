// A pipeline for the flights: the flow `enrich` asks the `aircraft` of each flight to count it, and emits
// "PARTITION OFFSET COUNT" to the sink `enriched`. An aircraft emits its count to the sink `alerts` for each
// very late arrival.

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include "shoal/json.hpp"
#include "shoal/shoal.hpp"

namespace {

struct Flight {
  std::optional<double> arr_delay;
  SHOAL_FIELDS(Flight, arr_delay)
};

struct Aircraft {
  std::int64_t flights = 0;
  SHOAL_FIELDS(Aircraft, flights)

  void on(shoal::Context& ctx, const Flight& flight) {
    ++flights;
    if (flight.arr_delay >= 180) ctx.emit("alerts", ctx.id(), flights);
    ctx.reply(flights);
  }
};

struct Enrich {
  SHOAL_FIELDS(Enrich)

  void on(shoal::Context& ctx, const Flight& flight) const {
    const std::string_view tailnum = ctx.record().value().key().value_or("NA");
    if (tailnum == "NA") return ctx.dead_letter("the flight has no tail number");
    ctx.ask({"aircraft", tailnum}, "flight", flight,
            {.timeout = std::chrono::minutes{10}, .parallelism = 64});
  }

  void on_reply(shoal::Context& ctx, const shoal::Reply& reply) const {
    const shoal::Record record = ctx.record().value();
    const std::string text = std::to_string(record.partition()) + " " + std::to_string(record.offset()) +
                             " " + std::to_string(reply.as<std::int64_t>());
    ctx.emit("enriched", record.key(), shoal::Raw{text});
  }
};

}  // namespace

SHOAL_MODULE("enrich", "1.0.0", shoal::entity<Enrich>("enrich").on<Flight>("flight", shoal::json),
             shoal::entity<Aircraft>("aircraft").on<Flight>("flight", shoal::json))
