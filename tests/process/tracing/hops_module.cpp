// The module "hops": an entity takes the first step of its message, and sends the other steps on. With LATER,
// the type "plain" has another message, which changes the index of "go".
#include <sstream>
#include <stdexcept>
#include <string>
#include <vector>

#include "shoal/http.hpp"
#include "shoal/json.hpp"
#include "shoal/shoal.hpp"

namespace {

struct Go {
  std::vector<std::string> steps;  // each is "VERB" or "VERB TYPE ID"
  SHOAL_FIELDS(Go, steps)
};
struct Added {};

template <int kind>
struct Hop {
  int turns = 0;
  SHOAL_FIELDS(Hop, turns)

  void on(shoal::Context& ctx, const Go& go) {
    constexpr shoal::Milliseconds timeout{120'000};
    ++turns;
    std::string verb, type, id;
    std::istringstream(go.steps.at(0)) >> verb >> type >> id;
    const Go rest{{go.steps.begin() + 1, go.steps.end()}};
    if (verb == "tell") ctx.tell({type, id}, "go", rest);
    if (verb == "ask") ctx.ask({type, id}, "go", rest, {.timeout = timeout});
    if (verb == "call")
      ctx.ask({"http", "call"}, "request", shoal::HttpRequest{"service", "GET", "/"}, {.timeout = timeout});
    if (verb == "emit") ctx.emit("out", ctx.id(), shoal::Raw{"emitted"});
    if (verb == "timer") ctx.set_timer("soon", shoal::Milliseconds{1});
    if (verb == "throw") throw std::runtime_error("broken \xff");
    if (verb == "refuse") return ctx.dead_letter("refused");
    if (verb == "deny") return ctx.reply_error("secret", shoal::Status::not_found);
    if (verb == "ignore") return static_cast<void>(ctx.reply_token());
    if (ctx.expects_reply()) ctx.reply(std::string(ctx.traceparent().value_or("")));
  }
  void on(shoal::Context&, const Added&) {}
  void on_reply(shoal::Context&, const shoal::Reply&) {}
  void on_timer(shoal::Context&, const shoal::Timer&) {}
};

}  // namespace

#ifdef LATER
#define PLAIN_HOP shoal::entity<Hop<0>>("plain").on<Added>("added", shoal::json)
#else
#define PLAIN_HOP shoal::entity<Hop<0>>("plain")
#endif

SHOAL_MODULE("hops", "1.0.0", PLAIN_HOP.on<Go>("go", shoal::json),
             shoal::entity<Hop<1>>("durable").on<Go>("go", shoal::json),
             shoal::entity<Hop<2>>("blocking").on<Go>("go", shoal::json).blocking())
