// A join of clicks and regions, with a second stage. A user emits its region for each click, and tells that
// region, which counts the clicks and emits them too.

#include <cstdint>
#include <string>

#include "shoal/json.hpp"
#include "shoal/shoal.hpp"

namespace {

struct Moved {
  std::string region;
  SHOAL_FIELDS(Moved, region)
};
struct Click {};
struct Get {};

struct Seen {
  std::string region;
  std::int64_t clicks = 0;
  std::int64_t event_time_ms = 0;
  SHOAL_FIELDS(Seen, region, clicks, event_time_ms)
};

std::int64_t event_time_ms(const shoal::Context& ctx) { return ctx.event_time().time_since_epoch().count(); }

struct User {
  std::string region = "unknown";
  std::int64_t clicks = 0;
  SHOAL_FIELDS(User, region, clicks)

  void on(shoal::Context&, const Moved& moved) { region = moved.region; }
  void on(shoal::Context& ctx, const Click& click) {
    ctx.emit("users", ctx.id(), Seen{region, ++clicks, event_time_ms(ctx)});
    ctx.tell({"region", region}, "click", click);
  }
  void on(shoal::Context& ctx, const Get&) const { ctx.reply(*this); }
};

struct Region {
  std::int64_t clicks = 0;
  SHOAL_FIELDS(Region, clicks)

  void on(shoal::Context& ctx, const Click&) {
    ctx.emit("regions", ctx.id(), Seen{std::string(ctx.id()), ++clicks, event_time_ms(ctx)});
  }
  void on(shoal::Context& ctx, const Get&) const { ctx.reply(*this); }
};

}  // namespace

SHOAL_MODULE("clicks", "1.0.0",
             shoal::entity<User>("user")
                 .on<Moved>("moved", shoal::json)
                 .on<Click>("click", shoal::json)
                 .on<Get>("get", shoal::json),
             shoal::entity<Region>("region").on<Click>("click", shoal::json).on<Get>("get", shoal::json))
