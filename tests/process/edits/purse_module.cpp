// One behaviour for each kind of type that an operator can edit. Version 2 adds the field `tier`.

#include <chrono>
#include <cmath>
#include <cstdint>
#include <map>
#include <optional>
#include <stdexcept>
#include <string>
#include <tuple>

#include "shoal/json.hpp"
#include "shoal/msgpack.hpp"
#include "shoal/rows.hpp"
#include "shoal/shoal.hpp"

namespace {

using namespace std::chrono_literals;

struct Add {
  std::int64_t amount = 0;
  std::string then;
  SHOAL_FIELDS(Add, amount, then)
};

struct Purse {
  // Invalid UTF-8, and a character that is itself a byte escape.
  static constexpr const char* binary = "\xFF\x80\xEE\xBE\x80";

  std::int64_t balance = 0;
  std::uint64_t serial = 0;
  std::string bytes;
  double ratio = 0;
  std::map<std::int64_t, std::string> notes;
#if PURSE_VERSION == 1
  SHOAL_FIELDS(Purse, balance, serial, bytes, ratio, notes)
#else
  std::optional<std::string> tier;
  SHOAL_FIELDS(Purse, balance, serial, bytes, ratio, notes, tier)
#endif
  SHOAL_DEFAULTED(Purse, serial, bytes, ratio, notes)

  void validate() const {
    if (balance < 0) throw std::invalid_argument("field 'balance': must not be negative");
  }

  void apply(const Add& add) {
    balance += add.amount;
    if (add.then != "fill") return;
    serial = UINT64_MAX / 3;
    bytes = binary;
    ratio = -HUGE_VAL;
    notes = {{-1, "a"}, {2, "b"}};
  }
  void on(shoal::Context& ctx, const Add& add) {
    apply(add);
    finish(ctx, add);
  }
  void finish(shoal::Context& ctx, const Add& add) const {
    if (add.then == "fail" || (add.then == "verify" && bytes != binary)) throw std::runtime_error("failed");
    if (add.then.starts_with("throw ")) throw std::runtime_error(add.then);
    if (add.then == "passivate") ctx.passivate();
    if (add.then == "wait") {
      ctx.set_timer("timer", {20ms, 20ms});
      ctx.set_reminder("reminder", {.due = {}, .interval = 20ms});
      ctx.ask({"gate", "g"}, "add", add, {.timeout = 600s});
    }
    const Purse* shown = add.then == "read" ? ctx.read<Purse>("copied", "a") : this;
    ctx.reply(shown == nullptr ? -1 : shown->balance);
  }
  void on_timer(shoal::Context&, const shoal::Timer&) { notes[1] = "timer"; }
  void on_reminder(shoal::Context&, const shoal::Reminder&) { notes[2] = "reminder"; }
  void on_reply(shoal::Context&, const shoal::Reply&) { notes[3] = "reply"; }
};

struct Evented : Purse {
  void on(shoal::Context& ctx, const Add& add) {
    if (add.amount != 0) ctx.persist(add);
    finish(ctx, add);
  }
#if PURSE_VERSION == 1
  SHOAL_FIELDS(Evented, balance, serial, bytes, ratio, notes)
#else
  SHOAL_FIELDS(Evented, balance, serial, bytes, ratio, notes, tier)
#endif
  SHOAL_DEFAULTED(Evented, serial, bytes, ratio, notes)
};

// Answers a "wait" when it gets another message.
struct Gate {
  std::optional<shoal::ReplyToken> waiting;

  void on(shoal::Context& ctx, const Add& add) {
    if (add.then == "wait") {
      waiting = ctx.reply_token();
      return;
    }
    if (waiting) ctx.reply_to(*waiting, 0);
    ctx.reply(waiting ? 1 : 0);
  }
};

struct Book {
  shoal::Map<std::tuple<std::string, std::int64_t>, Purse> purses{"purses"};
  shoal::Set<std::string> tags{"tags"};
  shoal::Deque<int> queue{"queue"};
  SHOAL_FIELDS(Book, purses, tags, queue)

  void on(shoal::Context& ctx, const Add&) const {
    ctx.reply(purses.get(ctx, {"eur", -7}).value_or(Purse{}).balance);
  }
  void apply(const Add&) const {}
};

template <class Behaviour>
consteval auto type(const char* name) {
  return shoal::entity<Behaviour>(name).template on<Add>("add", shoal::json).state(shoal::msgpack);
}

}  // namespace

SHOAL_MODULE("purse", PURSE_VERSION == 1 ? "1.0.0" : "2.0.0", type<Purse>("plain"), type<Purse>("stated"),
             type<Purse>("copied"), type<Purse>("pooled").blocking(),
             type<Evented>("evented").event<Add>("added", shoal::json),
             shoal::entity<Gate>("gate").on<Add>("add", shoal::json), type<Book>("book"),
             type<Book>("diary").event<Add>("added", shoal::json))
