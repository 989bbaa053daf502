// The module "orders", a left join. An `order` waits a day for its payments. Each result has a checksum of
// the order's note, which may be large.

#include <chrono>
#include <cstdint>
#include <string>

#include "shoal/join.hpp"
#include "shoal/json.hpp"
#include "shoal/shoal.hpp"

namespace {

struct Event {
  std::int64_t time_ms = 0;
  bool is_payment = false;
  std::string note;
  SHOAL_FIELDS(Event, time_ms, is_payment, note)

  std::int64_t event_time() const { return time_ms; }
};

struct Joined {
  std::int64_t ordered_ms = 0;
  std::int64_t checksum = 0;
  std::string payment;  // its note, or empty if the order has expired unpaid
  SHOAL_FIELDS(Joined, ordered_ms, checksum, payment)
};

// RFC 1950. The sums of a join's largest item fit into 64 bits.
std::int64_t adler32(const std::string& text) {
  constexpr std::int64_t modulus = 65'521;
  std::int64_t low = 1;
  std::int64_t high = 0;
  for (const char byte : text) {
    low += static_cast<unsigned char>(byte);
    high += low;
  }
  return (high % modulus) << 16 | low % modulus;
}

struct Order {
  shoal::Join<Event, Event> paid{"paid", {.from = std::chrono::hours(0), .to = std::chrono::hours(24)}};
  SHOAL_FIELDS(Order, paid)

  void on(shoal::Context& ctx, const Event& event) const {
    event.is_payment ? paid.add_right(ctx, event) : paid.add_left(ctx, event);
  }
  void on_alarm(shoal::Context& ctx) {
    const auto emit = [&](const Event& order, const Event& payment) {
      ctx.emit("out", ctx.id(), Joined{order.time_ms, adler32(order.note), payment.note});
    };
    paid.release(ctx, emit, [&](const Event& order) { emit(order, Event{}); });
    if (paid.empty(ctx)) ctx.erase();
  }
};

}  // namespace

SHOAL_MODULE("orders", "1.0.0", shoal::entity<Order>("order").on<Event, void>("event", shoal::json))
