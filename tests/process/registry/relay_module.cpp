// An entity that emits each message unchanged, so that a test sees what the formats have made of a record.

#include <cstdint>

#include "shoal/json.hpp"
#include "shoal/shoal.hpp"

namespace {

struct Relay {
  std::int64_t records = 0;
  SHOAL_FIELDS(Relay, records)

  void on(shoal::Context& ctx, const shoal::Raw& value) {
    ++records;
    ctx.emit("out", ctx.id(), value, {.codec = &shoal::json});
  }
};

}  // namespace

SHOAL_MODULE("relay", "1.0.0",
             shoal::entity<Relay>("relay").state(shoal::json).on<shoal::Raw>("record", shoal::raw))
