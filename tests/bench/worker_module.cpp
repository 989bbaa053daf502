// The module of the row `worker_failover`. A `beacon` is a worker that notes when its first timer fires.

#include <unistd.h>

#include <cstdint>

#include "latency.hpp"
#include "shoal/json.hpp"
#include "shoal/shoal.hpp"

namespace {

struct Get {};

struct Beacon {
  std::int64_t process = 0;
  std::int64_t fired_ns = 0;  // on the steady clock
  SHOAL_FIELDS(Beacon, process, fired_ns)

  explicit Beacon(shoal::Context& ctx) { ctx.set_timer("first", {.delay = shoal::Milliseconds{0}}); }
  void on_timer(shoal::Context&, const shoal::Timer&) {
    process = ::getpid();
    fired_ns = shoal::bench::steady_ns();
  }
  void on(shoal::Context& ctx, const Get&) const { ctx.reply(*this); }
};

}  // namespace

SHOAL_MODULE("worker_bench", "1.0.0", shoal::entity<Beacon>("beacon").on<Get>("get", shoal::json))
