// The module "blocked", whose entities block in each way that `shoal skip` resolves. The first word of a
// message says how. Any other message is emitted to the sink `out`. With WITHOUT_RECEIVER, the type `peer`
// has lost its message.
#include <chrono>
#include <string>
#include <string_view>

#include "shoal/json.hpp"
#include "shoal/shoal.hpp"

namespace {

struct Do {
  std::string_view text;
};

struct Stage {
  std::string last;
  SHOAL_FIELDS(Stage, last)

  void on(shoal::Context& ctx, const Do& message) {
    const std::string_view verb = message.text.substr(0, message.text.find(' '));
    const shoal::Raw body{message.text};
    if (verb == "retry") throw shoal::Retry(std::string(message.text));
    if (verb == "stash") {
      ctx.stash();
    } else if (verb == "keep") {
      last = message.text;
    } else if (verb == "keyless") {
      ctx.emit("out", std::nullopt, body);
    } else if (verb == "remind") {
      ctx.set_reminder("wake", {std::chrono::floor<std::chrono::milliseconds>(ctx.now())});
    } else if (verb == "tell") {
      ctx.tell({"peer", ctx.id()}, "do", body, {.codec = &shoal::raw});
    } else if (verb == "ask") {
      ctx.ask({"service", ctx.id()}, "do", body, {.retry_for = std::chrono::hours(1), .codec = &shoal::raw});
    } else {
      ctx.emit("out", ctx.id(), body);
    }
  }
  void on_reminder(shoal::Context&, const shoal::Reminder&) const { throw shoal::Retry("retry wake"); }
  void on_reply(shoal::Context& ctx, const shoal::Reply& reply) const {
    ctx.emit("out", ctx.id(), shoal::Raw{to_string(reply.status())});
  }
};

struct Pooled {
  void on(shoal::Context& ctx, const Do& message) const { Stage().on(ctx, message); }
};

struct Service {
  void on(shoal::Context& ctx, const Do&) const { ctx.reply_error("it is down", shoal::Status::unavailable); }
};

struct Peer {
  int unused = 0;
  SHOAL_FIELDS(Peer, unused)

  void on(shoal::Context& ctx, const Do&) const { ctx.stash(); }
};

#ifdef WITHOUT_RECEIVER
constexpr const char* peer_message = "other";
#else
constexpr const char* peer_message = "do";
#endif

}  // namespace

SHOAL_MODULE("blocked", "1.0.0", shoal::entity<Stage>("stage").on<Do>("do", shoal::raw).state(shoal::json),
             shoal::entity<Pooled>("pooled").on<Do>("do", shoal::raw).blocking(),
             shoal::entity<Service>("service").on<Do>("do", shoal::raw),
             shoal::entity<Peer>("peer").on<Do>(peer_message, shoal::raw).state(shoal::json))
