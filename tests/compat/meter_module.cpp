// A meter has each event-time operator.

#include <chrono>
#include <string>
#include <vector>

#include "notes.hpp"
#include "shoal/expiry.hpp"
#include "shoal/in_order.hpp"
#include "shoal/join.hpp"
#include "shoal/json.hpp"
#include "shoal/sequence.hpp"
#include "shoal/windows.hpp"

namespace {

using namespace std::chrono_literals;

shoal::Window first_minute(shoal::Timestamp) { return {shoal::Timestamp{}, shoal::Timestamp{1min}}; }

// A reading starts with L or R, its side, or with W if it is only for the custom window. The reading
// "stashed" waits, and any other only advances the time.
struct Meter {
  bool is_open = false;
  std::vector<std::string> notes;
  shoal::Windows<Text> tumbling{"tumbling", shoal::tumbling(10s, 500ms)};
  shoal::Windows<Text> hopping{"hopping", shoal::hopping(6s, 3s)};
  shoal::Windows<Text> session{"session", shoal::session(10s)};
  shoal::Windows<Text> custom{"custom", shoal::windows_by(first_minute)};
  shoal::InOrder<std::string> ordered{"ordered"};
  shoal::Join<std::string, std::string> join{"join", {.from = 0s, .to = 10s}};
  shoal::Sequence<std::string> sequence{"sequence", "LRR", 10s};
  shoal::Expiry expiry{"expiry"};
  SHOAL_FIELDS(Meter, is_open, notes, tumbling, hopping, session, custom, ordered, join, sequence, expiry)

  void on(shoal::Context& ctx, const Text& reading) {
    const std::string& text = reading.text;
    if (text == "stashed") return is_open ? notes.push_back(text) : ctx.stash();
    if (text[0] == 'W') custom.add(ctx, [&](Text& value) { value.merge(reading); });
    if (text[0] != 'L' && text[0] != 'R') return;
    for (const auto* windows : {&tumbling, &hopping, &session, &custom})
      windows->add(ctx, [&](Text& value) { value.merge(reading); });
    ordered.add(ctx, text);
    text[0] == 'L' ? join.add_left(ctx, text) : join.add_right(ctx, text);
    sequence.add(ctx, text[0], text);
    expiry.touch(ctx, 10s);
  }
  void on(shoal::Context& ctx, const Open&) {
    is_open = true;
    ctx.unstash();
  }
  void on(shoal::Context& ctx, const Show&) const { ctx.reply(Notes{notes}); }
  void on_alarm(shoal::Context& ctx) {
    for (const auto* windows : {&tumbling, &hopping, &session, &custom}) {
      windows->close(ctx, [&](shoal::Window, const Text& value) {
        notes.push_back(std::string(windows->name()) + " " + value.text);
      });
    }
    ordered.release(ctx, [&](const auto& text) { notes.push_back("ordered " + text); });
    join.release(ctx, [&](const auto& left, const auto& right) { notes.push_back("join " + left + right); });
    sequence.release(ctx, [&](const auto& all) { notes.push_back("sequence " + all[0] + all[1] + all[2]); });
    if (expiry.expired(ctx)) notes.emplace_back("expired");
  }
};

}  // namespace

SHOAL_MODULE("meter", "1.0.0",
             shoal::entity<Meter>("meter")
                 .on<Text>("reading", shoal::json)
                 .on<Open>("open", shoal::json)
                 .on<Show>("show", shoal::json))
