// Two stages: a card books each payment, and tells its merchant. Unless IS_FIXED, a card fails on refunds,
// and a merchant on fees.

#include <cstdint>
#include <map>
#include <stdexcept>
#include <string>

#include "shoal/json.hpp"
#include "shoal/shoal.hpp"

namespace {

constexpr bool is_fixed = IS_FIXED;

struct Payment {
  std::int64_t number = 0;
  std::string kind;
  std::string card;
  std::string merchant;
  SHOAL_FIELDS(Payment, number, kind, card, merchant)
};

struct Books {
  std::int64_t count = 0;
  std::int64_t numbers = 0;
  std::int64_t times_ms = 0;
  std::int64_t overtaken = 0;                // payments that came after a later one of their card and kind
  std::map<std::string, std::int64_t> last;  // the latest number of each card and kind
  SHOAL_FIELDS(Books, count, numbers, times_ms, overtaken, last)

  void add(const shoal::Context& ctx, const Payment& payment) {
    ++count;
    numbers += payment.number;
    times_ms += ctx.event_time().time_since_epoch().count();
    std::int64_t& previous = last[payment.card + payment.kind];
    if (payment.number < previous) ++overtaken;
    previous = payment.number;
  }
};

struct Card {
  Books books;
  SHOAL_FIELDS(Card, books)

  void on(shoal::Context& ctx, const Payment& payment) {
    books.add(ctx, payment);
    ctx.tell({"merchant", payment.merchant}, "credit", payment);
    if (!is_fixed && payment.kind == "refund")
      throw std::runtime_error("refund " + std::to_string(payment.number) + " is not supported");
  }
};

struct Merchant {
  Books books;
  SHOAL_FIELDS(Merchant, books)

  void on(shoal::Context& ctx, const Payment& payment) {
    books.add(ctx, payment);
    if (!is_fixed && payment.kind == "fee") throw std::runtime_error("fees are not supported");
  }
};

}  // namespace

SHOAL_MODULE("payments", is_fixed ? "1.0.1" : "1.0.0",
             shoal::entity<Card>("card").on<Payment>("pay", shoal::json),
             shoal::entity<Merchant>("merchant").on<Payment>("credit", shoal::json))
