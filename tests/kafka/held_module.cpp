// The module "held", whose records hold a watermark in the way that their `verb` says. Without IS_FIXED,
// every alarm fails.
#include <chrono>
#include <cstdint>
#include <stdexcept>
#include <string>

#include "shoal/json.hpp"
#include "shoal/shoal.hpp"

namespace {

struct Event {
  std::int64_t time_ms = -1;
  std::string verb;
  SHOAL_FIELDS(Event, time_ms, verb)

  shoal::Timestamp event_time() const { return shoal::Timestamp(std::chrono::milliseconds(time_ms)); }
};

struct First {
  SHOAL_FIELDS(First)

  void on(shoal::Context& ctx, const Event& event) const {
    if (event.verb == "stash") ctx.stash();
    if (event.verb == "tell" || event.verb == "alarm") ctx.tell({"second", ctx.id()}, "event", event);
    if (event.verb == "ask")
      ctx.ask({"service", ctx.id()}, "event", event, {.retry_for = std::chrono::hours(1)});
  }
  void on_reply(shoal::Context&, const shoal::Reply&) const {}
};

struct Later {
  SHOAL_FIELDS(Later)

  void on(shoal::Context& ctx, const Event& event) const {
    if (event.verb == "tell") ctx.stash();
    if (event.verb == "alarm") ctx.set_alarm(event.event_time());
  }
  void on_alarm(shoal::Context&) const {
#ifndef IS_FIXED
    throw std::runtime_error("planted failure");
#endif
  }
};

struct Service {
  void on(shoal::Context& ctx, const Event&) const {
    ctx.reply_error("it is down", shoal::Status::unavailable);
  }
};

template <class Type>
consteval auto stage(const char* name) {
  return shoal::entity<Type>(name).template on<Event, void>("event", shoal::json).state(shoal::json);
}

}  // namespace

SHOAL_MODULE("held", "1.0.0", stage<First>("first"), stage<Later>("second"), stage<Later>("third"),
             shoal::entity<Service>("service").on<Event, void>("event", shoal::json))
