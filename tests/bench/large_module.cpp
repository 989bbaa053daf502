// The module of the rows whose state exceeds memory. A `table` keeps the last note of its key, and a `dedup`
// counts the distinct notes of its key.

#include <cstdint>
#include <stdexcept>
#include <string>

#include "shoal/json.hpp"
#include "shoal/rows.hpp"
#include "shoal/shoal.hpp"

namespace {

struct Event {
  std::string note;
  SHOAL_FIELDS(Event, note)
};
struct Get {};
struct Fail {};
struct Count {
  std::int64_t count = 0;
  SHOAL_FIELDS(Count, count)
};

struct Table {
  std::int64_t count = 0;
  std::string note;
  SHOAL_FIELDS(Table, count, note)

  void on(shoal::Context&, const Event& event) {
    ++count;
    note = event.note;
  }
  void on(shoal::Context&, const Fail&) {
    ++count;
    throw std::runtime_error("a planted failure");
  }
  void on(shoal::Context& ctx, const Get&) const { ctx.reply(Count{count}); }
};

struct Dedup {
  std::int64_t count = 0;
  shoal::Set<std::string> seen{"seen"};
  SHOAL_FIELDS(Dedup, count, seen)

  void on(shoal::Context& ctx, const Event& event) {
    if (seen.insert(ctx, event.note)) ++count;
  }
  void on(shoal::Context& ctx, const Get&) const { ctx.reply(Count{count}); }
};

template <class Type>
consteval auto counting(const char* name) {
  return shoal::entity<Type>(name)
      .template on<Event, void>("event", shoal::json)
      .template on<Get, Count>("get", shoal::json);
}

}  // namespace

SHOAL_MODULE("large_bench", "1.0.0", counting<Table>("table").on<Fail, void>("fail", shoal::json),
             counting<Dedup>("dedup"))
