// The module "watched". Each message `act` adds to its entity's total, and has the effects that it names.

#include <chrono>
#include <cstdint>
#include <fstream>
#include <stdexcept>
#include <string>

#include "shoal/json.hpp"
#include "shoal/rows.hpp"
#include "shoal/shoal.hpp"

namespace {

struct Act {
  std::string verb;
  std::int64_t amount = 0;
  SHOAL_FIELDS(Act, verb, amount)
};

struct Plain {
  std::int64_t total = 0;
  std::string padding;
  SHOAL_FIELDS(Plain, total, padding)

  void on(shoal::Context& ctx, const Act& act) {
    total += act.amount;
    if (ctx.expects_reply()) ctx.reply(total);
    if (act.verb.starts_with("fail")) throw std::runtime_error(act.verb);
    if (act.verb == "refuse") ctx.dead_letter("not wanted");
    if (act.verb == "emit") ctx.emit("out", ctx.id(), act);
    if (act.verb == "ask") ctx.ask({"plain", "other"}, "act", Act{}, {.timeout = std::chrono::minutes{1}});
    if (act.verb == "timer") ctx.set_timer("soon", std::chrono::milliseconds{1});
    if (act.verb == "remind") ctx.set_reminder("later", {.due = shoal::Timestamp{std::chrono::seconds{1}}});
    if (act.verb == "grow") padding.assign(300'000, 'x');
    if (act.verb == "stop") ctx.stop();
    if (act.verb.starts_with('/')) std::ifstream(act.verb).get();  // waits for the writer of that FIFO
    for (std::int64_t told = 0; act.verb == "tell" && told < act.amount; ++told)
      ctx.tell({"stated", "told"}, "act", Act{"add", 1});
  }
  void on_reply(shoal::Context&, const shoal::Reply&) { ++total; }
  void on_timer(shoal::Context&, const shoal::Timer&) { ++total; }
  void on_reminder(shoal::Context&, const shoal::Reminder&) { ++total; }
  void on_stop(shoal::Context& ctx, shoal::StopReason) const { ctx.tell({"evented", "last"}, "act", Act{}); }
};

struct Evented {
  std::int64_t total = 0;
  shoal::Map<std::int64_t, std::string> verbs{"verbs"};
  SHOAL_FIELDS(Evented, total, verbs)

  void on(shoal::Context& ctx, const Act& act) const {
    verbs.erase(ctx, total);
    ctx.persist(act);
    verbs.put(ctx, total, act.verb);
  }
  void apply(const Act& act) { total += act.amount; }
};

}  // namespace

SHOAL_MODULE("watched", "1", shoal::entity<Plain>("plain").on<Act>("act", shoal::json),
             shoal::entity<Plain>("stated").on<Act>("act", shoal::json),
             shoal::entity<Plain>("blocking").blocking().on<Act>("act", shoal::json),
             shoal::entity<Evented>("evented").on<Act>("act", shoal::json).event<Act>("acted", shoal::json))
