// A subscriber of a counter in `distributed-data`, which keeps the last value that it was told.

#include <cstdint>

#include "shoal/distributed_data.hpp"
#include "shoal/json.hpp"
#include "shoal/shoal.hpp"

namespace {

using shoal::distributed_data::Value;

struct Get {};

struct Watcher {
  std::int64_t last = 0;
  SHOAL_FIELDS(Watcher, last)

  void on(shoal::Context&, const Value& told) {
    if (!told.value.is_null()) last = told.value.as<std::int64_t>();
  }
  void on(shoal::Context& ctx, const Get&) const { ctx.reply(*this); }
};

}  // namespace

SHOAL_MODULE("watcher", "1.0.0",
             shoal::entity<Watcher>("watcher").on<Value>("value", shoal::json).on<Get>("get", shoal::json))
