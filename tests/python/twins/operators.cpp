// The C++ twin of operators.py, with the same messages and stored data.

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>

#include "shoal/join.hpp"
#include "shoal/json.hpp"
#include "shoal/shoal.hpp"
#include "shoal/windows.hpp"

namespace {

using namespace std::chrono_literals;
using namespace std::string_view_literals;

struct Flight {
  std::int64_t number = 0;
  std::string origin;
  std::int64_t delay = 0;
  SHOAL_FIELDS(Flight, number, origin, delay)
};

struct Mean {
  std::int64_t sum = 0;
  std::int64_t count = 0;
  SHOAL_FIELDS(Mean, sum, count)
  SHOAL_DEFAULTED(Mean, sum, count)

  void merge(const Mean& later) {
    sum += later.sum;
    count += later.count;
  }
};

struct Airport {
  shoal::Windows<Mean> delays{"delays", shoal::hopping(210min, 1h)};
  SHOAL_FIELDS(Airport, delays)

  void on(shoal::Context& ctx, const Flight& flight) const {
    delays.add(ctx, [&](Mean& mean) { mean.merge({flight.delay, 1}); });
  }
  void on_alarm(shoal::Context& ctx) const {
    delays.close(ctx, [&](shoal::Window window, const Mean& mean) {
      const double value = static_cast<double>(mean.sum) / static_cast<double>(mean.count);
      ctx.emit("out", ctx.id(), std::tuple("mean"sv, window, value, mean.count));
    });
  }
};

struct Shift {
  shoal::Windows<Mean> sessions{"sessions", shoal::session(10h)};
  SHOAL_FIELDS(Shift, sessions)

  void on(shoal::Context& ctx, const Flight& flight) const {
    const auto update = [&](shoal::Window window, const Mean& mean) {
      if (mean.count == 3) ctx.emit("out", ctx.id(), std::tuple("third"sv, window, mean.sum, mean.count));
    };
    sessions.add(
        ctx,
        [&](Mean& mean) {
          mean.merge({flight.delay, 1});
        },
        update);
  }
  void on_alarm(shoal::Context& ctx) const {
    sessions.close(ctx, [&](shoal::Window window, const Mean& mean) {
      ctx.emit("out", ctx.id(), std::tuple("session"sv, window, mean.sum, mean.count));
    });
  }
};

struct Recovery {
  shoal::Join<Flight, Flight> punctual_again{"punctual_again", {.from = -1h, .to = 48h}};
  SHOAL_FIELDS(Recovery, punctual_again)

  void on(shoal::Context& ctx, const Flight& flight) const {
    flight.delay > 15 ? punctual_again.add_left(ctx, flight) : punctual_again.add_right(ctx, flight);
  }
  void on_alarm(shoal::Context& ctx) const {
    const auto pair = [&](const Flight& late, const Flight& punctual) {
      ctx.emit("out", ctx.id(), std::tuple("pair"sv, late.number, punctual.number));
    };
    punctual_again.release(ctx, pair, [&](const Flight& late) {
      ctx.emit("out", ctx.id(), std::tuple("alone"sv, late.number, 0));
    });
  }
};

}  // namespace

SHOAL_MODULE("operators", "1.0.0", shoal::entity<Airport>("airport").on<Flight>("flight", shoal::json),
             shoal::entity<Shift>("shift").on<Flight>("flight", shoal::json),
             shoal::entity<Recovery>("recovery").on<Flight>("flight", shoal::json))
