// Keeps the longest delay at each airport. The flow `alert` reads the alerts of the module `aircraft`, and
// re-keys them by their destination.

#include <string>

#include "shoal/json.hpp"
#include "shoal/shoal.hpp"

namespace {

struct Delay {
  std::string tailnum;
  std::string dest;
  double arr_delay = 0;
  SHOAL_FIELDS(Delay, tailnum, dest, arr_delay)
};

struct Get {};

struct Airport;

struct Alert {
  void on(shoal::Context& ctx, const Delay& delay) const { ctx.tell<Airport>(delay.dest, delay); }
};

// A duplicate alert does not change a maximum, so at-least-once input suffices.
struct Airport {
  double longest_delay_minutes = 0;
  std::string tailnum;
  SHOAL_FIELDS(Airport, longest_delay_minutes, tailnum)

  void on(shoal::Context&, const Delay& delay) {
    if (delay.arr_delay <= longest_delay_minutes) return;
    longest_delay_minutes = delay.arr_delay;
    tailnum = delay.tailnum;
  }

  void on(shoal::Context& ctx, const Get&) const { ctx.reply(*this); }
};

}  // namespace

SHOAL_MODULE("airport", "1.0.0", shoal::entity<Alert>("alert").on<Delay, void>("alert", shoal::json),
             shoal::entity<Airport>("airport")
                 .on<Delay, void>("delay", shoal::json)
                 .on<Get, Airport>("get", shoal::json))
