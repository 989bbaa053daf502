// The C++ twin of shop.py. It uses a timer where Python has only reminders.

#include <array>
#include <chrono>
#include <cstdint>
#include <string>

#include "shoal/json.hpp"
#include "shoal/shoal.hpp"
#include "shoal/windows.hpp"

namespace {

using namespace std::chrono_literals;
using Pair = std::array<std::int64_t, 2>;

struct Sale {
  std::int64_t number = 0;
  std::string customer;
  std::int64_t cents = 0;
  SHOAL_FIELDS(Sale, number, customer, cents)
};

struct Balance {};

struct Total {
  std::int64_t cents = 0;
  SHOAL_FIELDS(Total, cents)
};

struct Mailer {
  void on(shoal::Context& ctx, const std::int64_t& number) const { ctx.emit("mails", ctx.id(), number); }
};

struct Account {
  std::int64_t cents = 0;
  std::int64_t receipts = 0;
  SHOAL_FIELDS(Account, cents, receipts)

  void on(shoal::Context& ctx, const Sale& sale) {
    cents += sale.cents;
    ctx.set_timer(std::to_string(sale.number), {.delay = 300ms});
  }
  void on_timer(shoal::Context& ctx, const shoal::Timer& timer) {
    ++receipts;
    ctx.tell({"mailer", ctx.id()}, "send", std::int64_t{std::stoll(std::string(timer.name()))});
  }
  Pair on(shoal::Context&, const Balance&) const { return {cents, receipts}; }
};

struct Route {
  void on(shoal::Context& ctx, const Sale& sale) const { ctx.tell({"account", sale.customer}, "book", sale); }
};

struct Till {
  shoal::Windows<Total> minutes{"minutes", shoal::tumbling(1min)};
  SHOAL_FIELDS(Till, minutes)

  void on(shoal::Context& ctx, const Sale& sale) const {
    minutes.add(ctx, [&](Total& total) { total.cents += sale.cents; });
  }
  void on_alarm(shoal::Context& ctx) const {
    minutes.close(ctx, [&](shoal::Window window, const Total& total) {
      ctx.emit("totals", ctx.id(), Pair{window.start.time_since_epoch().count(), total.cents});
    });
  }
};

}  // namespace

SHOAL_MODULE("shop", "1.0.0",
             shoal::entity<Mailer>("mailer").on<std::int64_t>("send", shoal::json).blocking(),
             shoal::entity<Account>("account").on<Sale>("book", shoal::json).on<Balance>("look", shoal::json),
             shoal::entity<Route>("route").on<Sale>("sale", shoal::json),
             shoal::entity<Till>("till").on<Sale>("sale", shoal::json))
