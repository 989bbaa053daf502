// The module of the group `jobs`. Four types handle flights as JSON, and are written as a user would write
// them: `stats` keeps totals, `once` also emits them, `rekey` sends each flight to its route's `stats`, and
// `recent` keeps the last 200 flights. The other types measure rows, reminders, failed turns and blocking.

#include <chrono>
#include <cstdint>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include "shoal/json.hpp"
#include "shoal/rows.hpp"
#include "shoal/shoal.hpp"

namespace {

struct Flight {
  std::optional<double> arr_delay;
  double distance = 0;
  std::string origin;
  std::string dest;
  std::string time_hour;
  SHOAL_FIELDS(Flight, arr_delay, distance, origin, dest, time_hour)
};
struct Get {};
struct Fail {};
struct Count {
  std::int64_t flights = 0;
  SHOAL_FIELDS(Count, flights)
};

enum class Output : std::uint8_t { none, totals };

template <Output output>
struct Stats {
  std::int64_t flights = 0;
  double miles = 0;
  double delay = 0;
  std::string airport;
  SHOAL_FIELDS(Stats, flights, miles, delay, airport)

  void on(shoal::Context& ctx, const Flight& flight) {
    ++flights;
    miles += flight.distance;
    delay += flight.arr_delay.value_or(0);
    airport = flight.dest;
    if (output == Output::totals) ctx.emit("out", ctx.id(), *this);
  }
  void on(shoal::Context& ctx, const Get&) const { ctx.reply(Count{flights}); }
};

struct Rekey {
  SHOAL_FIELDS(Rekey)

  void on(shoal::Context& ctx, const Flight& flight) const {
    ctx.tell({"stats", flight.origin + flight.dest}, "flight", flight);
  }
};

struct Recent {
  std::int64_t flights = 0;
  shoal::Deque<Flight> last{"last"};
  SHOAL_FIELDS(Recent, flights, last)

  void on(shoal::Context& ctx, const Flight& flight) {
    last.push_back(ctx, flight);
    if (++flights > 200) last.pop_front(ctx);
  }
  void on(shoal::Context& ctx, const Get&) const { ctx.reply(Count{flights}); }
};

// The first records add the rows. Each further record changes a random one.
template <std::uint64_t row_count>
struct Table {
  std::uint64_t records = 0;
  shoal::Map<std::uint64_t, Count> rows{"rows"};
  SHOAL_FIELDS(Table, records, rows)

  void on(shoal::Context& ctx, const shoal::Raw&) {
    const std::uint64_t key =
        records < row_count ? records : (records * 0x9e3779b97f4a7c15U >> 32) % row_count;
    ++records;
    rows.update(ctx, key, [](Count& count) { ++count.flights; });
  }
};

struct Reading {
  std::string sensor;
  double celsius = 0;
  std::optional<std::int64_t> samples;
  SHOAL_FIELDS(Reading, sensor, celsius, samples)
};

struct Grow {
  int elements = 0;
  SHOAL_FIELDS(Grow, elements)
};

// Like Table, but with 1,500 elements in a state of 80 kB.
struct Whole {
  std::uint64_t records = 0;
  std::vector<Reading> readings;
  SHOAL_FIELDS(Whole, records, readings)

  void on(shoal::Context&, const Grow& grow) {
    for (auto number = static_cast<int>(readings.size()); number < grow.elements; ++number)
      readings.push_back(
          {"hall/" + std::to_string(number), (number - 400) / (number % 8 == 0 ? 7.0 : 10.0), {}});
  }
  void on(shoal::Context& ctx, const shoal::Raw&) {
    on(ctx, Grow{1'500});
    readings[records * 7'919 % readings.size()].samples = static_cast<std::int64_t>(records);
    ++records;
  }
};

struct Loaded {
  explicit Loaded(const shoal::Config&) {}
  std::chrono::sys_seconds at = std::chrono::floor<std::chrono::seconds>(std::chrono::system_clock::now());
};

// Each record sets a reminder for `delay_s` after the module was loaded. With 0, it sets none.
template <int delay_s>
struct Reminded {
  std::uint64_t pending = 0;
  SHOAL_FIELDS(Reminded, pending)

  void on(shoal::Context& ctx, const shoal::Raw&) {
    ++pending;
    if (delay_s > 0)
      ctx.set_reminder("due", {.due = ctx.shared<Loaded>().at + std::chrono::seconds{delay_s}});
  }
  void on_reminder(shoal::Context&, const shoal::Reminder&) { --pending; }
  void on(shoal::Context&, const Fail&) {
    ++pending;
    throw std::runtime_error("a planted failure");
  }
  void on(shoal::Context& ctx, const Get&) const { ctx.reply(Count{static_cast<std::int64_t>(pending)}); }
};

struct Pooled {
  void on(shoal::Context&, const Flight&) const {}
};

template <class Job>
consteval auto job(const char* name) {
  return shoal::entity<Job>(name)
      .template on<Flight, void>("flight", shoal::json)
      .template on<Get, Count>("get", shoal::json);
}

template <class Type>
consteval auto of_raw_records(const char* name) {
  return shoal::entity<Type>(name).state(shoal::json).template on<shoal::Raw>("record", shoal::raw);
}

}  // namespace

SHOAL_MODULE("job_bench", "1.0.0", shoal::shared<Loaded>(), job<Stats<Output::none>>("stats"),
             job<Stats<Output::totals>>("once"), job<Recent>("recent"),
             shoal::entity<Rekey>("rekey").on<Flight, void>("flight", shoal::json),
             of_raw_records<Whole>("whole").on<Grow, void>("grow", shoal::json),
             of_raw_records<Table<10>>("small"), of_raw_records<Table<100'000>>("large"),
             of_raw_records<Reminded<20>>("soon"), of_raw_records<Reminded<86'400>>("tomorrow"),
             of_raw_records<Reminded<0>>("never")
                 .on<Fail, void>("fail", shoal::json)
                 .on<Get, Count>("get", shoal::json),
             shoal::entity<Pooled>("pooled").on<Flight, void>("flight", shoal::json).blocking())
