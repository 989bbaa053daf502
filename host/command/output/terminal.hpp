#pragma once
// This file controls the terminal for a display that is redrawn periodically. [main]

#include <termios.h>

#include <chrono>
#include <cstddef>
#include <optional>
#include <string_view>

#include "host/process/stop_signals.hpp"

namespace shoal::command {

struct TerminalSize {
  std::size_t rows = 24;
  std::size_t columns = 80;
};

// Whether stdout is a terminal.
bool writes_to_terminal();
TerminalSize terminal_size();

// Turns off the terminal's line buffering and echo, so that single keys can be read. The destructor restores
// the terminal. Does nothing if stdin is not a terminal.
class KeyInput {
 public:
  KeyInput();
  ~KeyInput() { restore(); }
  KeyInput(const KeyInput&) = delete;
  KeyInput& operator=(const KeyInput&) = delete;

  // Returns the next key that was pressed, if any. Never blocks.
  std::optional<char> take() const;
  // [any-thread]
  void restore() const;

 private:
  std::optional<termios> settings_before_;
};

// Switches the terminal to its alternate screen, hides the cursor, and turns off line buffering and echo. The
// destructor restores the terminal. Does nothing if stdout is not a terminal.
class LiveScreen {
 public:
  LiveScreen();
  ~LiveScreen();
  LiveScreen(const LiveScreen&) = delete;
  LiveScreen& operator=(const LiveScreen&) = delete;

  // Restores the terminal, for a process that exits without running the destructor. [any-thread]
  void leave() const;

 private:
  std::optional<KeyInput> keys_;  // set if stdout is a terminal
};

// Draws a page from the top of the screen, and cuts off what does not fit.
void draw(std::string_view page);

// Returns the message and exit code for a command that is interrupted while it waits for a host's reply.
process::LastWords host_was_silent();

enum class WaitEnd { time, stop };
// Waits until the time has passed, a stop signal arrives or, if stdin is a terminal, the key q is pressed.
WaitEnd wait_for(std::chrono::milliseconds time, const process::StopSignals& signals);

}  // namespace shoal::command
