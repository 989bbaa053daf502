// The module "meters". A `meter` counts its readings in windows of one second, and adds up the closed
// windows. While it is shut, it stashes the readings. It filters out the key 99.
#include <chrono>
#include <cstdint>
#include <optional>

#include "shoal/json.hpp"
#include "shoal/shoal.hpp"
#include "shoal/windows.hpp"

namespace {

struct Reading {
  std::optional<std::int64_t> time;
  SHOAL_FIELDS(Reading, time)

  std::optional<std::int64_t> event_time() const { return time; }
};
struct Shut {
  bool is_shut = false;
  SHOAL_FIELDS(Shut, is_shut)
};
struct Get {};
struct Counts {
  std::int64_t timed = 0;
  std::int64_t untimed = 0;
  std::int64_t closed = 0;
  SHOAL_FIELDS(Counts, timed, untimed, closed)
};

struct Meter {
  shoal::Windows<Counts> seconds{"seconds", shoal::tumbling(std::chrono::seconds(1))};
  Counts counts;
  bool is_shut = false;
  SHOAL_FIELDS(Meter, seconds, counts, is_shut)

  static shoal::Admission admit(const shoal::Record& record) {
    return record.key() == "99" ? shoal::Admission::dead_letter("a test meter") : shoal::Admission::accept();
  }
  void on(shoal::Context& ctx, const Reading&) {
    if (is_shut) return ctx.stash();
    ++(ctx.is_timed() ? counts.timed : counts.untimed);
    if (ctx.is_timed()) seconds.add(ctx, [](Counts& window) { ++window.timed; });
  }
  void on_alarm(shoal::Context& ctx) {
    seconds.close(ctx, [this](shoal::Window, const Counts& window) { counts.closed += window.timed; });
  }
  void on(shoal::Context& ctx, const Shut& shut) {
    is_shut = shut.is_shut;
    if (!is_shut) ctx.unstash();
    ctx.reply(counts);
  }
  void on(shoal::Context& ctx, const Get&) const { ctx.reply(counts); }
};

}  // namespace

SHOAL_MODULE("meters", "1.0.0",
             shoal::entity<Meter>("meter")
                 .on<Reading>("reading", shoal::json)
                 .on<Shut>("shut", shoal::json)
                 .on<Get>("get", shoal::json))
