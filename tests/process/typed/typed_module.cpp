// Two modules that share a protocol. A buyer asks a shop for a price, and retries until the shop has opened.
//
//   BUYER_BY_NAME      asks by name
//   BUYER              asks with a named handler
//   BUYER_REFACTORED   has renamed the function, but not the handler
//   BUYER_CARELESS     has renamed the handler and the reminder
//   SHOP               implements the protocol
//   SHOP_STALE         implements it with another struct

#include <chrono>
#include <string>

#include "shoal/json.hpp"
#include "shoal/shoal.hpp"

namespace {

struct Quote {
#ifdef SHOP_STALE
  int item = 0;
#else
  std::string item;
#endif
  SHOAL_FIELDS(Quote, item)
};
struct Price {
  int cents = 0;
  SHOAL_FIELDS(Price, cents)
};
struct Open {};

struct Shop {
  [[maybe_unused]] static constexpr auto protocol =
      shoal::protocol("shop").on<Quote, Price>("quote", shoal::json).on<Open>("open", shoal::json);

  bool is_open = false;
  SHOAL_FIELDS(Shop, is_open)

  void on(shoal::Context&, const Open&) { is_open = true; }
  void on(shoal::Context& ctx, const Quote&) const {
    is_open ? ctx.reply(Price{250}) : ctx.reply_error("closed", shoal::Status::unavailable);
  }
};

}  // namespace

#if defined(SHOP) || defined(SHOP_STALE)
SHOAL_MODULE("shops", "1", shoal::entity<Shop>(Shop::protocol))
#else

#ifdef BUYER_REFACTORED
#define PRICED quoted
#else
#define PRICED priced
#endif

namespace {

struct Get {};
struct Review {};

struct Buyer {
  std::string bought;
  SHOAL_FIELDS(Buyer, bought)

  std::string on(shoal::Context&, const Get&) const { return bought; }
  void on(shoal::Context&, const Review&) { bought += "reviewed"; }
  void on(shoal::Context& ctx, const Quote& quote) const {
    const shoal::AskOptions options{.retry_for = std::chrono::hours{1}};
#ifdef BUYER_BY_NAME
    ctx.ask({"shop", "corner"}, "quote", quote, options);
  }
  void on_reply(shoal::Context&, const shoal::Reply&) const {}
#else
    ctx.ask<Shop, &Buyer::PRICED>("corner", quote, options, quote);
  }
  void PRICED(shoal::Context& ctx, const shoal::Answer<Price>& price, const Quote& quote) {
    bought += quote.item + " for " + std::to_string(price->cents) + ", ";
    ctx.remind<Buyer>("review", std::chrono::milliseconds{1}, Review{});
  }
#endif
};

constexpr auto buyer =
    shoal::entity<Buyer>("buyer").on<Quote, void>("buy", shoal::json).on<Get>("get", shoal::json);

}  // namespace

#if defined(BUYER_BY_NAME)
SHOAL_MODULE("buyers", "0", buyer)
#elif defined(BUYER_CARELESS)
SHOAL_MODULE("buyers", "3", buyer.on_reply<&Buyer::PRICED>("quoted").reminder<Review>("rate"))
#elif defined(BUYER_REFACTORED)
SHOAL_MODULE("buyers", "2", buyer.on_reply<&Buyer::PRICED>("priced").reminder<Review>("review"))
#else
SHOAL_MODULE("buyers", "1", buyer.on_reply<&Buyer::PRICED>("priced").reminder<Review>("review"))
#endif
#endif
