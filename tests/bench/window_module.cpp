// The modules of the group `windows`. Each job is a module of its own, because a host requires every type
// with `on_alarm` to be timed. The type `first` gets the records.

#include <chrono>
#include <cstdint>
#include <string>

#include "shoal/json.hpp"
#include "shoal/shoal.hpp"
#include "shoal/windows.hpp"

namespace {

struct Event {
  std::int64_t time_ms = 0;
  std::string dest;
  SHOAL_FIELDS(Event, time_ms, dest)

  shoal::Timestamp event_time() const { return shoal::Timestamp(std::chrono::milliseconds(time_ms)); }
};

struct Count {
  std::int64_t events = 0;
  SHOAL_FIELDS(Count, events)

  void on(shoal::Context&, const Event&) { ++events; }
  void merge(const Count& later) { events += later.events; }
};

struct ByDestination {
  SHOAL_FIELDS(ByDestination)

  void on(shoal::Context& ctx, const Event& event) const { ctx.tell({"second", event.dest}, "event", event); }
};

enum class Results : std::uint8_t { emitted, told };

template <Results results, int size_hours = 1>
struct Hourly {
  shoal::Windows<Count> hours{"hours", shoal::hopping(std::chrono::hours(size_hours), std::chrono::hours(1))};
  SHOAL_FIELDS(Hourly, hours)

  void on(shoal::Context& ctx, const Event&) {
    hours.add(ctx, [](Count& count) { ++count.events; });
  }
  void on_alarm(shoal::Context& ctx) {
    hours.close(ctx, [&](shoal::Window, const Count& count) {
      if (results == Results::told) ctx.tell({"second", "all"}, "event", Event{});
      if (results == Results::emitted) ctx.emit("out", ctx.id(), count);
    });
    if (hours.empty(ctx)) ctx.erase();
  }
};

template <class Type>
consteval auto stage(const char* name) {
  return shoal::entity<Type>(name).template on<Event, void>("event", shoal::json);
}

}  // namespace

#if defined(JOB_plain)
SHOAL_MODULE("window_bench", "1.0.0", stage<Count>("first"))
#elif defined(JOB_count)
SHOAL_MODULE("window_bench", "1.0.0", stage<Hourly<Results::emitted>>("first"))
#elif defined(JOB_hopping)
SHOAL_MODULE("window_bench", "1.0.0", stage<Hourly<Results::emitted, 72>>("first"))
#elif defined(JOB_stages)
SHOAL_MODULE("window_bench", "1.0.0", stage<Hourly<Results::told>>("first"),
             stage<Hourly<Results::emitted>>("second"))
#else
SHOAL_MODULE("window_bench", "1.0.0", stage<ByDestination>("first"),
             stage<Hourly<Results::emitted>>("second"))
#endif
