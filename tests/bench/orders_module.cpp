// The module of `large_join_us`, an inner join. An `order` is paired with its payments of the following day.

#include <chrono>

#include "shoal/json.hpp"
#include "shoal/unordered_join.hpp"
#include "tests/kafka/order_events.hpp"

namespace {

using orders::Event;

struct Order {
  shoal::UnorderedJoin<Event, Event> paid{"paid", {.to = std::chrono::hours(24)}};
  SHOAL_FIELDS(Order, paid)

  static auto emitter(shoal::Context& ctx) {
    return [&ctx](const Event& order, const Event& payment) { orders::emit(ctx, order, payment); };
  }
  void on(shoal::Context& ctx, const Event& event) const {
    event.is_payment ? paid.add_right(ctx, event, emitter(ctx)) : paid.add_left(ctx, event, emitter(ctx));
  }
  void on_alarm(shoal::Context& ctx) const { paid.release(ctx, emitter(ctx)); }
};

}  // namespace

SHOAL_MODULE("orders", "1.0.0", shoal::entity<Order>("order").on<Event, void>("event", shoal::json))
