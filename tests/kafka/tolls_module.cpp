// A pipeline with two sources. A booth sums its tolls per second, and tells the road. A ferry passes each
// toll on to the road, which emits the total of each second. With WITHOUT_WINDOWS, the types only count.

#include <chrono>
#include <cstdint>
#include <string>

#include "shoal/json.hpp"
#include "shoal/shoal.hpp"
#include "shoal/windows.hpp"

namespace {

struct Toll {
  std::string booth;
  std::int64_t time_ms = 0;
  std::int64_t cents = 0;
  SHOAL_FIELDS(Toll, booth, time_ms, cents)

  std::string entity_id() const { return booth; }
  std::int64_t event_time() const { return time_ms; }
};

struct Sum {
  std::int64_t cents = 0;
  SHOAL_FIELDS(Sum, cents)
};

struct Ferry {
  std::int64_t tolls = 0;
  SHOAL_FIELDS(Ferry, tolls)

  void on(shoal::Context& ctx, const Sum& toll) {
    ++tolls;
    ctx.tell({"road", "all"}, "sum", toll);
  }
};

#ifdef WITHOUT_WINDOWS
struct Booth {
  std::int64_t tolls = 0;
  SHOAL_FIELDS(Booth, tolls)

  void on(shoal::Context&, const Toll&) { ++tolls; }
  void on(shoal::Context&, const Sum&) { ++tolls; }
};
using Road = Booth;
#else
struct Booth {
  shoal::Windows<Sum> seconds{"seconds", shoal::tumbling(std::chrono::seconds(1))};
  std::int64_t tolls = 0;  // the other edition requires this field
  SHOAL_FIELDS(Booth, seconds, tolls)

  void on(shoal::Context& ctx, const Toll& toll) {
    seconds.add(ctx, [&](Sum& sum) { sum.cents += toll.cents; });
  }
  void on_alarm(shoal::Context& ctx) {
    seconds.close(ctx, [&](shoal::Window, const Sum& sum) { ctx.tell({"road", "all"}, "sum", sum); });
  }
};

struct Road {
  shoal::Windows<Sum> seconds{"seconds", shoal::tumbling(std::chrono::seconds(1))};
  std::int64_t tolls = 0;  // the other edition requires this field
  SHOAL_FIELDS(Road, seconds, tolls)

  void on(shoal::Context& ctx, const Sum& part) {
    seconds.add(ctx, [&](Sum& sum) { sum.cents += part.cents; });
  }
  void on_alarm(shoal::Context& ctx) {
    seconds.close(ctx, [&](shoal::Window window, const Sum& sum) {
      ctx.emit("totals", std::to_string(window.start.time_since_epoch().count()), sum);
    });
  }
};
#endif

}  // namespace

SHOAL_MODULE("tolls", "1.0.0", shoal::entity<Booth>("booth").on<Toll>("toll", shoal::json),
             shoal::entity<Ferry>("ferry").on<Sum>("toll", shoal::json),
             shoal::entity<Road>("road").on<Sum>("sum", shoal::json))
