// A crate has what cluster version 4 adds to a turn: expiring rows, an UnorderedJoin, a foreign-key join, a
// stored timer, and a tell that it keeps for a non-durable printer. packet.py has the same rows in Python.

#include <chrono>
#include <string>
#include <vector>

#include "notes.hpp"
#include "shoal/foreign_key_join.hpp"
#include "shoal/json.hpp"
#include "shoal/rows.hpp"
#include "shoal/unordered_join.hpp"

namespace {

using namespace std::chrono_literals;

struct Fill {};

// A scan that starts with L or R is for that side of the join. Any other is deduplicated.
struct Crate {
  bool is_open = false;
  std::vector<std::string> notes;
  shoal::Set<std::string> seen{"seen", {.time_to_live = 10s}};
  shoal::UnorderedJoin<std::string, std::string> pairs{"pairs", {.from = 0s, .to = 10s}};
  shoal::ForeignKeyJoin<Text, Text> courier{"courier", {.to = "courier"}};
  SHOAL_FIELDS(Crate, is_open, notes, seen, pairs, courier)

  auto pair() {
    return [this](const auto& left, const auto& right) { notes.push_back("join " + left + right); };
  }
  void on(shoal::Context& ctx, const Text& scan) {
    if (scan.text[0] == 'L') {
      pairs.add_left(ctx, scan.text, pair());
    } else if (scan.text[0] == 'R') {
      pairs.add_right(ctx, scan.text, pair());
    } else {
      notes.push_back((seen.insert(ctx, scan.text) ? "new " : "seen ") + scan.text);
    }
  }
  void on(shoal::Context& ctx, const Fill&) const {
    courier.put(ctx, Text{"with "}, std::string("0"));
    ctx.set_timer("again", 500ms, shoal::then(1, Text{"timed"}));
    ctx.tell({"printer", ctx.id()}, "print", Text{"printed"});
  }
  void on(shoal::Context& ctx, const shoal::JoinAnswer<Text>& answer) {
    courier.receive(ctx, answer, [&](const Text& left, const auto& right) {
      notes.push_back(left.text + right.value_or(Text{"nobody"}).text);
    });
  }
  void on(shoal::Context&, const Open&) { is_open = true; }
  void on(shoal::Context& ctx, const Show&) const { ctx.reply(Notes{notes}); }
  void on_alarm(shoal::Context& ctx) { pairs.release(ctx, pair()); }
  void on_timer(shoal::Context& ctx, const shoal::Timer& timer) {
    const auto note = timer.continuation().as<Text>();
    is_open ? notes.push_back(note.text) : ctx.set_timer("again", 500ms, shoal::then(1, note));
  }
};

struct Printer {
  bool is_open = false;
  std::vector<std::string> notes;
  SHOAL_FIELDS(Printer, is_open, notes)

  void on(shoal::Context& ctx, const Text& label) { is_open ? notes.push_back(label.text) : ctx.stash(); }
  void on(shoal::Context& ctx, const Open&) {
    is_open = true;
    ctx.unstash();
  }
  void on(shoal::Context& ctx, const Show&) const { ctx.reply(Notes{notes}); }
};

}  // namespace

SHOAL_MODULE("post", "1.0.0", shoal::referenced_table<Text>("courier", shoal::json),
             shoal::entity<Crate>("crate")
                 .on<Text>("scan", shoal::json)
                 .on<Fill>("fill", shoal::json)
                 .on<shoal::JoinAnswer<Text>>("courier", shoal::json)
                 .on<Open>("open", shoal::json)
                 .on<Show>("show", shoal::json)
                 .timer<Text>(1),
             shoal::entity<Printer>("printer")
                 .on<Text>("print", shoal::json)
                 .on<Open>("open", shoal::json)
                 .on<Show>("show", shoal::json))
