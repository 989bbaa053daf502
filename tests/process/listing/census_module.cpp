// The module "census". Its types store a number and a text, and `seeder` fills them. In version 2, `stated`
// has a new state version, whose migration negates the number and fails for 13.

#include <chrono>
#include <cstdint>
#include <fstream>
#include <stdexcept>
#include <string>

#include "shoal/json.hpp"
#include "shoal/msgpack.hpp"
#include "shoal/shoal.hpp"

namespace {

using namespace std::chrono_literals;

struct Put {
  std::int64_t number = 0;
  std::uint64_t bytes = 0;
  SHOAL_FIELDS(Put, number, bytes)
};
struct Act {
  std::string what;  // "fail", "stash", "wait", or the path of a FIFO to read
  SHOAL_FIELDS(Act, what)
};
struct OldPerson {
  std::int64_t number = 0;
  std::string text;
  SHOAL_FIELDS(OldPerson, number, text)
};

template <bool has_events>
struct Person {
  std::int64_t number = 0;
  std::string text;
  SHOAL_FIELDS(Person, number, text)

  void on(shoal::Context& ctx, const Put& put) { has_events ? ctx.persist(put) : apply(put); }
  void apply(const Put& put) {
    number = put.number;
    text.assign(put.bytes, '\1');  // takes six bytes in JSON
  }
  void on(shoal::Context& ctx, const Act& act) {
    if (act.what == "fail") {
      number = -1;
      throw std::runtime_error("fails as planned");
    }
    if (act.what == "stash") {
      ctx.stash();
    } else if (act.what == "wait") {
      ctx.set_reminder("renew", {.due = std::chrono::ceil<shoal::Milliseconds>(ctx.now() + 1h)});
      ctx.ask({"stated", "silent"}, "act", Act{"stash"}, {.timeout = 1h});
    } else {
      std::ifstream(act.what).get();
    }
  }
  void on_reminder(shoal::Context&, const shoal::Reminder&) const {}
  void on_reply(shoal::Context&, const shoal::Reply&) const {}

  void migrate(const OldPerson& older) {
    if (older.number == 13) throw std::runtime_error("unlucky");
    number = -older.number;
  }
};

struct Seed {
  std::string type;
  std::int64_t first = 0;
  std::int64_t count = 0;
  SHOAL_FIELDS(Seed, type, first, count)
};

struct Seeder {
  std::int64_t seeds = 0;
  SHOAL_FIELDS(Seeder, seeds)

  void on(shoal::Context& ctx, const Seed& seed) {
    ++seeds;
    for (std::int64_t number = seed.first; number < seed.first + seed.count; ++number)
      ctx.tell({seed.type, std::to_string(number)}, "put", Put{number, 0});
  }
};

// Has no description.
struct Opaque {
  std::size_t bytes = 0;

  void on(shoal::Context&, const shoal::Raw& raw) { bytes += raw.data.size(); }
};

template <bool has_events = false>
consteval auto person(const char* name) {
  return shoal::entity<Person<has_events>>(name)
      .template on<Put>("put", shoal::json)
      .template on<Act>("act", shoal::json);
}

consteval auto stated() {
#if CENSUS_VERSION == 1
  return person("stated").state(shoal::msgpack);
#else
  return person("stated").state<OldPerson>(shoal::msgpack);
#endif
}

}  // namespace

SHOAL_MODULE("census", CENSUS_VERSION == 1 ? "1" : "2", stated(), person("plain"), person("copied"),
             person("blocking").blocking(), person<true>("evented").event<Put>("put", shoal::json),
             shoal::entity<Seeder>("seeder").on<Seed>("seed", shoal::json),
             shoal::entity<Opaque>("opaque").on<shoal::Raw>("put", shoal::raw))
