// A subscriber of a counter in `distributed-data`, which keeps the last value that it was told, and a durable
// entity that tells increments.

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

struct Feed {
  std::int64_t times = 0;
  SHOAL_FIELDS(Feed, times)
};

// Its id is the key.
struct Feeder {
  std::int64_t total = 0;
  SHOAL_FIELDS(Feeder, total)

  std::int64_t on(shoal::Context& ctx, const Feed& feed) {
    namespace data = shoal::distributed_data;
    for (std::int64_t told = 0; told < feed.times; ++told)
      ctx.tell<data::Replicator>(data::worker.id, data::Update::increment(std::string(ctx.id())));
    return total += feed.times;
  }
};

}  // namespace

SHOAL_MODULE("watcher", "1.0.0",
             shoal::entity<Watcher>("watcher").on<Value>("value", shoal::json).on<Get>("get", shoal::json),
             shoal::entity<Feeder>("feeder").on<Feed>("feed", shoal::json))
