#pragma once
// The input and the results of the joins that orders.py feeds. Each result has a checksum of the order's
// note, which may be large.

#include <cstdint>
#include <string>

#include "shoal/shoal.hpp"

namespace orders {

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
inline std::int64_t adler32(const std::string& text) {
  constexpr std::int64_t modulus = 65'521;
  std::int64_t low = 1;
  std::int64_t high = 0;
  for (const char byte : text) {
    low += static_cast<unsigned char>(byte);
    high += low;
  }
  return (high % modulus) << 16 | low % modulus;
}

inline void emit(shoal::Context& ctx, const Event& order, const Event& payment) {
  ctx.emit("out", ctx.id(), Joined{order.time_ms, adler32(order.note), payment.note});
}

}  // namespace orders
