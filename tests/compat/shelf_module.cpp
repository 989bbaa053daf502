// A shelf has each collection and field type, a reminder, an open ask, a deferred reply and a dead letter.

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <variant>
#include <vector>

#include "notes.hpp"
#include "shoal/json.hpp"
#include "shoal/rows.hpp"

namespace {

using namespace std::chrono_literals;

struct Fill {};
struct Hold {};

enum class Numbered { zero, one };
enum class Named { first, second };
SHOAL_ENUM(Named, first, second)

struct EveryType {
  std::tuple<bool, std::int64_t, float, double> numbers{true, -300, 0.5F, 0.25};
  std::tuple<Numbered, Named> enums{Numbered::one, Named::second};
  std::tuple<std::chrono::seconds, shoal::Timestamp> times{2s, shoal::Timestamp{3ms}};
  std::optional<int> absent;
  std::variant<int, Text> choice = Text{"chosen"};
  std::map<int, std::set<std::string>> nested{{4, {"five"}}};
  SHOAL_FIELDS(EveryType, numbers, enums, times, absent, choice, nested)
};

struct Shelf {
  bool is_open = false;
  std::vector<std::string> notes;
  shoal::ReplyToken asker;
  EveryType every;
  shoal::Map<std::tuple<std::string, int, shoal::Timestamp>, EveryType> map{"map"};
  shoal::Set<std::string> set{"set"};
  shoal::Deque<std::string> deque{"deque"};
  SHOAL_FIELDS(Shelf, is_open, notes, asker, every, map, set, deque)

  void on(shoal::Context& ctx, const Fill&) const {
    map.put(ctx, {"a\1", -300, shoal::Timestamp{7ms}}, {.choice = Text{"mapped"}});
    set.insert(ctx, "member");
    set.insert(ctx, "erased");
    deque.push_back(ctx, "back");
    deque.push_front(ctx, "front");
    ctx.set_reminder("again", {shoal::Timestamp{1ms}, 500ms}, shoal::then(1, Text{"reminded"}));
    ctx.ask({"shelf", ctx.id()}, "hold", Hold{}, {.retry_for = 24h}, shoal::then(2, Text{"replied"}));
    ctx.tell({"shelf", ctx.id()}, "note", Text{"replayed"});
  }
  void on(shoal::Context& ctx, const Hold&) {
    asker = ctx.reply_token();
    set.erase(ctx, "erased");
  }
  void on(shoal::Context& ctx, const Text& note) {
    is_open ? notes.push_back(note.text) : ctx.dead_letter("the shelf is closed");
  }
  void on(shoal::Context& ctx, const Open&) {
    is_open = true;
    ctx.reply_to(asker, Text{});
  }
  void on(shoal::Context& ctx, const Show&) const {
    Notes all{notes};
    const auto add = [&](const std::string& text) { all.notes.push_back(text); };
    map.scan(ctx, [&](const auto&, const EveryType& value) { add(std::get<Text>(value.choice).text); });
    set.scan(ctx, add);
    deque.scan(ctx, add);
    ctx.reply(all);
  }
  // In an old sample, the reply is a timeout.
  void on_reply(shoal::Context&, const shoal::Reply& reply) {
    notes.push_back(reply.continuation().as<Text>().text);
  }
  void on_reminder(shoal::Context& ctx, const shoal::Reminder& reminder) {
    if (!is_open) return;
    notes.push_back(reminder.continuation().as<Text>().text);
    ctx.cancel_reminder(reminder.name());
  }
};

}  // namespace

SHOAL_MODULE("shelf", "1.0.0",
             shoal::entity<Shelf>("shelf")
                 .on<Fill>("fill", shoal::json)
                 .on<Hold>("hold", shoal::json)
                 .on<Text>("note", shoal::json)
                 .on<Open>("open", shoal::json)
                 .on<Show>("show", shoal::json)
                 .reminder<Text>(1))
