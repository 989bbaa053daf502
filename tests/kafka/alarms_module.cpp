// A module for test_alarms.py. "count" counts each key's records per second of event time, and tells the
// untimed "ledger", which emits "KEY START COUNT". The version "plain" has no `on_alarm`, and in the version
// "faulty", the alarms of the keys "throw" and "abort" do that.

#include <chrono>
#include <cstdint>
#include <cstdlib>
#include <stdexcept>
#include <string>

#include "shoal/json.hpp"
#include "shoal/shoal.hpp"
#include "shoal/windows.hpp"

namespace {

struct Tick {
  std::int64_t time_ms = 0;
  std::size_t bytes = 0;  // the size of its window
  SHOAL_FIELDS(Tick, time_ms, bytes)

  std::int64_t event_time() const { return time_ms; }
};

struct Total {
  int count = 0;
  std::string padding;
  SHOAL_FIELDS(Total, count, padding)
};

struct Closed {
  std::string line;
  SHOAL_FIELDS(Closed, line)
};

template <bool has_events>
struct Count {
  int closed = 0;
  void apply(const Closed&) { ++closed; }
#ifdef IS_plain
  SHOAL_FIELDS(Count, closed)

  void on(shoal::Context&, const Tick&) {}
#else
  shoal::Windows<Total> seconds{"seconds", shoal::tumbling(std::chrono::seconds(1))};
  SHOAL_FIELDS(Count, closed, seconds)

  void on(shoal::Context& ctx, const Tick& tick) const {
    seconds.add(ctx, [&](Total& total) { total = {total.count + 1, std::string(tick.bytes, 'x')}; });
  }
  void on_alarm(shoal::Context& ctx) {
#ifdef IS_faulty
    if (ctx.id() == "throw") throw std::runtime_error("the alarm is faulty");
    if (ctx.id() == "abort") std::abort();
#endif
    seconds.close(ctx, [&](shoal::Window window, const Total& total) {
      const Closed event{std::string(ctx.id()) + " " +
                         std::to_string(window.start.time_since_epoch().count()) + " " +
                         std::to_string(total.count)};
      has_events ? ctx.persist(event) : apply(event);
      ctx.tell({"ledger", "all"}, "closed", event);
    });
    if (seconds.empty(ctx)) ctx.erase();
  }
#endif
};

// Every other turn needs more row memory.
struct Ledger {
  shoal::Set<int> odd{"odd"};
  SHOAL_FIELDS(Ledger, odd)

  void on(shoal::Context& ctx, const Closed& closed) const {
    if (!odd.erase(ctx, 1)) odd.insert(ctx, 1);
    ctx.emit("out", ctx.id(), shoal::Raw{closed.line});
  }
};

}  // namespace

SHOAL_MODULE(
    "alarms", VERSION, shoal::entity<Count<false>>("count").on<Tick>("tick", shoal::json),
    shoal::entity<Count<true>>("events").on<Tick>("tick", shoal::json).event<Closed>("closed", shoal::json),
    shoal::entity<Ledger>("ledger").on<Closed>("closed", shoal::json))
