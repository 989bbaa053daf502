// The module "devices". In version 2, `stated` has a new state version, whose migration negates the delay,
// and fails for the status "cursed".

#include <cstdint>
#include <map>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include "shoal/json.hpp"
#include "shoal/shoal.hpp"

namespace {

struct Place {
  std::string airport;
  double load = 0;
  SHOAL_FIELDS(Place, airport, load)
};

struct Reading {
  std::string status;
  std::optional<std::int64_t> delay;
  Place place;
  SHOAL_FIELDS(Reading, status, delay, place)
};

struct Put {
  Reading reading;
  std::string then;
  SHOAL_FIELDS(Put, reading, then)
};

template <bool has_events>
struct Device {
  std::string status;
  std::optional<std::int64_t> delay;
  Place place;
  SHOAL_FIELDS(Device, status, delay, place)

  void on(shoal::Context& ctx, const Put& put) {
    if (put.then == "read") return;
    has_events ? ctx.persist(put.reading) : apply(put.reading);
    if (put.then == "fail") throw std::runtime_error("fails as planned");
    if (put.then == "erase") ctx.erase();
    if (put.then == "passivate") ctx.passivate();
  }
  void apply(const Reading& reading) {
    status = reading.status;
    delay = reading.delay;
    place = reading.place;
  }
  void migrate(const Reading& older) {
    if (older.status == "cursed") throw std::runtime_error("cursed");
    apply(older);
    if (delay) delay = -*delay;
  }
  void revert(Reading& older) const {
    older = {status, delay ? std::optional(-*delay) : std::nullopt, place};
  }
};

enum class Mode : std::uint8_t { eco, boost };
SHOAL_ENUM(Mode, eco, boost)

// Has the other kinds of fields.
struct Gadget {
  Mode mode = Mode::eco;
  bool is_on = false;
  std::uint64_t serial = 0;
  shoal::Timestamp seen{};
  std::map<std::string, std::int64_t> counts;
  std::vector<std::int64_t> samples;
  SHOAL_FIELDS(Gadget, mode, is_on, serial, seen, counts, samples)
  SHOAL_DEFAULTED(Gadget, mode, is_on, serial, seen, counts, samples)

  void on(shoal::Context&, const Put&) const {}
};

// Describes a state that it cannot store, and so does not declare.
struct Bare {
  std::uint64_t bytes = 0;
  SHOAL_FIELDS(Bare, bytes)

  void on(shoal::Context&, const shoal::Raw& raw) { bytes += raw.data.size(); }
};

template <class Behaviour>
consteval auto device(const char* name) {
  return shoal::entity<Behaviour>(name).template on<Put>("put", shoal::json);
}

consteval auto stated() {
#if DEVICES_VERSION == 1
  return device<Device<false>>("stated");
#else
  return device<Device<false>>("stated").state<Reading>(shoal::json);
#endif
}

}  // namespace

SHOAL_MODULE("devices", DEVICES_VERSION == 1 ? "1" : "2", stated(), device<Device<false>>("plain"),
             device<Device<false>>("pooled").blocking(),
             device<Device<true>>("evented").event<Reading>("read", shoal::json), device<Gadget>("gadget"),
             shoal::entity<Bare>("bare").on<shoal::Raw>("put", shoal::raw))
