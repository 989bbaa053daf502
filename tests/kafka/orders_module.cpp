// The module "orders", a left join. An `order` waits a day for its payments.

#include <chrono>

#include "order_events.hpp"
#include "shoal/join.hpp"
#include "shoal/json.hpp"

namespace {

using orders::Event;

struct Order {
  shoal::Join<Event, Event> paid{"paid", {.from = std::chrono::hours(0), .to = std::chrono::hours(24)}};
  SHOAL_FIELDS(Order, paid)

  void on(shoal::Context& ctx, const Event& event) const {
    event.is_payment ? paid.add_right(ctx, event) : paid.add_left(ctx, event);
  }
  void on_alarm(shoal::Context& ctx) {
    const auto emit = [&](const Event& order, const Event& payment) { orders::emit(ctx, order, payment); };
    paid.release(ctx, emit, [&](const Event& order) { emit(order, Event{}); });
    if (paid.empty(ctx)) ctx.erase();
  }
};

}  // namespace

SHOAL_MODULE("orders", "1.0.0", shoal::entity<Order>("order").on<Event, void>("event", shoal::json))
