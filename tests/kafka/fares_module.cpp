// Finds the highest sum of tips that a driver has earned in each hour: a re-keying flow and two windows.

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <stdexcept>
#include <string>

#include "shoal/json.hpp"
#include "shoal/shoal.hpp"
#include "shoal/windows.hpp"

namespace {

using namespace std::chrono_literals;

struct Fare {
  std::string driver;
  std::int64_t time_ms = 0;
  std::int64_t cents = 0;
  SHOAL_FIELDS(Fare, driver, time_ms, cents)

  std::int64_t event_time() const { return time_ms; }
};

struct Tips {
  std::int64_t cents = 0;
  SHOAL_FIELDS(Tips, cents)
};

struct ByDriver {
  SHOAL_FIELDS(ByDriver)

  void on(shoal::Context& ctx, const Fare& fare) const {
    if (fare.cents != 0) ctx.tell({"driver", fare.driver}, "fare", fare);
  }
};

struct Driver {
  shoal::Windows<Tips> hours{"hours", shoal::tumbling(1h)};
  SHOAL_FIELDS(Driver, hours)

  void on(shoal::Context& ctx, const Fare& fare) {
    if (fare.cents < 0) throw std::invalid_argument("a negative tip");
    hours.add(ctx, [&](Tips& tips) { tips.cents += fare.cents; });
  }
  void on_alarm(shoal::Context& ctx) {
    hours.close(ctx, [&](shoal::Window, const Tips& tips) { ctx.tell({"best", "all"}, "tips", tips); });
    if (hours.empty(ctx)) ctx.erase();
  }
};

struct Best {
  shoal::Windows<Tips> hours{"hours", shoal::tumbling(1h)};
  SHOAL_FIELDS(Best, hours)

  void on(shoal::Context& ctx, const Tips& tips) {
    hours.add(ctx, [&](Tips& best) { best.cents = std::max(best.cents, tips.cents); });
  }
  void on_alarm(shoal::Context& ctx) {
    hours.close(ctx, [&](shoal::Window window, const Tips& best) {
      ctx.emit("best", std::to_string(window.start.time_since_epoch() / 1h), best);
    });
  }
};

}  // namespace

SHOAL_MODULE("fares", "1.0.0", shoal::entity<ByDriver>("by-driver").on<Fare>("fare", shoal::json),
             shoal::entity<Driver>("driver").on<Fare>("fare", shoal::json),
             shoal::entity<Best>("best").on<Tips>("tips", shoal::json))
