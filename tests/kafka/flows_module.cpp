// The module "flows". A record's value is a command:
//   copy N     emits N records
//   fail       fails the turn
//   ask ID     asks the `lookup` entity ID with a parallelism of 16, and emits in `on_reply`
// Each emit has the record's key, and the value "PARTITION OFFSET TEXT". A `lookup` replies with its id, but
// "silent" never replies, and "slow" only after 5 ms. `on_reply` fails for the reply "poison".
#include <chrono>
#include <stdexcept>
#include <string>
#include <vector>

#include "shoal/json.hpp"
#include "shoal/shoal.hpp"

namespace {

using namespace std::chrono_literals;

struct Flow {
  SHOAL_FIELDS(Flow)

  void on(shoal::Context& ctx, const shoal::Raw& command) const {
    if (command.data == "fail") throw std::runtime_error("told to fail");
    const std::string argument(command.data.substr(command.data.find(' ') + 1));
    if (command.data.starts_with("ask ")) {
      const shoal::Milliseconds timeout = argument == "silent" ? 100ms : 600s;
      return ctx.ask({"lookup", argument}, "get", shoal::Raw{""}, {.timeout = timeout, .parallelism = 16});
    }
    for (int copy = 0; copy < std::stoi(argument); ++copy) emit(ctx, std::to_string(copy));
  }

  void on_reply(shoal::Context& ctx, const shoal::Reply& reply) const {
    if (reply.body() == "poison") throw std::runtime_error("told to fail");
    emit(ctx, reply.ok() ? reply.body() : to_string(reply.status()));
  }

  static void emit(shoal::Context& ctx, std::string_view text) {
    const shoal::Record record = *ctx.record();
    const std::string place = std::to_string(record.partition()) + " " + std::to_string(record.offset());
    ctx.emit("out", record.key(), shoal::Raw{place + " " + std::string(text)});
  }
};

struct Lookup {
  std::vector<shoal::ReplyToken> waiting;
  SHOAL_FIELDS(Lookup, waiting)

  void on(shoal::Context& ctx, const shoal::Raw&) {
    if (ctx.id() != "silent" && ctx.id() != "slow") return ctx.reply(shoal::Raw{ctx.id()});
    waiting.push_back(ctx.reply_token());
    if (ctx.id() == "slow") ctx.set_timer("reply", 5ms);
  }
  void on_timer(shoal::Context& ctx, const shoal::Timer&) {
    for (const shoal::ReplyToken& token : waiting) ctx.reply_to(token, shoal::Raw{ctx.id()});
    waiting.clear();
  }
};

}  // namespace

SHOAL_MODULE("flows", "1.0.0",
             shoal::entity<Flow>("flow").on<shoal::Raw>("do", shoal::raw).state(shoal::json),
             shoal::entity<Flow>("blocking").on<shoal::Raw>("do", shoal::raw).state(shoal::json).blocking(),
             shoal::entity<Lookup>("lookup").on<shoal::Raw>("get", shoal::raw).state(shoal::json))
