// The module "scores", for test_sink_formats.py. With RENAMES_FIELD, its emits need another schema.

#include <cstdint>
#include <optional>
#include <string>

#include "shoal/json.hpp"
#include "shoal/msgpack.hpp"
#include "shoal/shoal.hpp"

namespace {

struct Add {
  std::int64_t points = 0;
  SHOAL_FIELDS(Add, points)
};

#ifdef RENAMES_FIELD
struct Total {
  std::int64_t sum = 0;
  SHOAL_FIELDS(Total, sum)
};
#else
using Total = Add;
#endif

struct Emit {
  std::optional<std::string> key;
  std::optional<std::string> raw;
  std::size_t spaces = 0;  // appended to `raw`
  SHOAL_FIELDS(Emit, key, raw, spaces)
};

struct Score {
  std::int64_t points = 0;
  SHOAL_FIELDS(Score, points)

  void on(shoal::Context& ctx, const Add& add) {
    points += add.points;
    ctx.emit("out", ctx.id(), Total{points}, {.codec = &shoal::msgpack});
  }
};

struct Ledger {
  std::int64_t points = 0;
  SHOAL_FIELDS(Ledger, points)

  void on(shoal::Context& ctx, const Add& add) const { add.points == 0 ? ctx.erase() : ctx.persist(add); }
  void apply(const Add& add) { points += add.points; }
};

struct Relay {
  std::int64_t count = 0;
  SHOAL_FIELDS(Relay, count)

  void on(shoal::Context& ctx, const Emit& emit) {
    ++count;
    if (!emit.raw) return ctx.emit("out", emit.key, shoal::Tombstone{});
    ctx.emit("out", emit.key, shoal::Raw{*emit.raw + std::string(emit.spaces, ' ')});
  }
};

// Its state is in another codec than its messages.
struct Number {
  std::int64_t points = 0;
  SHOAL_FIELDS(Number, points)

  void on(shoal::Context& ctx, const Add& add) {
    points = add.points;
    ctx.emit("out", "json", points);
    ctx.emit("out", "msgpack", points, {.codec = &shoal::msgpack});
    const std::string packed = shoal::encode(shoal::msgpack, points);
    ctx.emit("out", "raw", shoal::Raw{packed}, {.codec = points == 0 ? &shoal::raw : &shoal::msgpack});
  }
};

}  // namespace

SHOAL_MODULE("scores", "1.0.0", shoal::entity<Score>("score").on<Add>("add", shoal::json),
             shoal::entity<Ledger>("ledger").on<Add>("add", shoal::json).event<Add>("added", shoal::msgpack),
             shoal::entity<Number>("number").on<Add>("add", shoal::json).state(shoal::msgpack),
             shoal::entity<Relay>("relay").on<Emit>("emit", shoal::json).blocking())
