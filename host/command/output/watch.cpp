#include "host/command/output/watch.hpp"

#include <iostream>
#include <optional>

#include "host/command/output/report.hpp"
#include "host/command/output/terminal.hpp"
#include "host/command/output/terminal_text.hpp"

namespace shoal::command {
namespace {

void print(const Frame& found) {
  std::cout << escaped_lines(found.page) << std::flush;
  if (!found.note.empty()) report(found.note);
}

std::string screen_page(const Result<Frame>& found) {
  if (!found) return "shoal: " + found.error().message + "\n";
  const Frame& frame = found.value();
  return frame.note.empty() ? frame.page : frame.page + "shoal: " + frame.note + "\n";
}

}  // namespace

int show(const Watch& watch, Format format, const std::function<Result<Frame>()>& poll) {
  const auto first = poll();
  if (!first) return fail(first.error());
  if (!watch) {
    print(first.value());
    return first.value().exit_code;
  }
  const bool draws = format == Format::text && writes_to_terminal();
  std::optional<LiveScreen> screen;  // also used on a forced exit after a signal
  const process::StopSignals signals([&screen] {
    if (screen) screen->leave();
    return host_was_silent();
  });
  if (draws) screen.emplace();
  int exit_code = 0;
  bool is_first = true;
  for (Result<Frame> found = first;; found = poll()) {
    exit_code = found ? found.value().exit_code : static_cast<int>(process::exit_code_of(found.error().code));
    if (draws) {
      draw(escaped_lines(screen_page(found)));
    } else if (found) {
      // Text pages are separated by an empty line. Each JSON document is one line.
      if (!is_first && format == Format::text) std::cout << '\n';
      print(found.value());
      is_first = false;
    } else {
      report(found.error().message);
    }
    if (!std::cout || wait_for(*watch, signals) == WaitEnd::stop) return exit_code;
  }
}

}  // namespace shoal::command
