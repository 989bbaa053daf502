#pragma once
// TurnTrace finds the turn that kills a durable shard's hosts without a crash notice, for example through the
// out-of-memory killer. It decides which turns are announced in the shard's log before they run, and draws
// the conclusions from the last note of the previous owner. ../crashes.md explains the steps.
//
// The caller passes the time of the steady clock, and writes the notes to the log. [lane]

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "host/engine/turns/crash_list.hpp"
#include "host/engine/turns/solo_lock.hpp"

namespace shoal::engine {

// What the next owner of the log needs to know. Each note replaces the previous one.
struct TraceNote {
  static constexpr std::size_t suspects_max = 8;  // beyond that, the oldest suspect is forgotten
  // A turn that was announced, but not finished, when an owner died.
  struct Suspect {
    std::uint64_t key = 0;
    bool has_died_solo = false;
  };

  std::string encode() const;
  static std::optional<TraceNote> decode(std::string_view bytes);

  bool is_watched = false;      // the shard lost a home less than a minute ago
  std::optional<Crash> turn{};  // the announced turn, as the crash that it would be
  bool is_solo = false;         // that turn holds the SoloLock
  std::vector<Suspect> suspects{};
};

class TurnTrace {
 public:
  static constexpr std::int64_t watch_ns = 60'000'000'000;
  // So many turns of each cause are announced. Later turns are committed in groups of this size, so that the
  // next owner meets a fatal turn while it still announces.
  static constexpr std::uint32_t group_turns = 64;
  static constexpr std::uint32_t turns_max = 16'384;  // then the shard counts as caught up

  // An owner that did not close the log.
  struct LostOwner {
    std::uint64_t process = 0;
    bool was_brief = false;  // it took the log over, and was lost before its first commit
  };
  enum class Step : std::uint8_t {
    run,
    commit,  // append the note, wait for its commit, and ask again
    wait,    // ask again later
  };

  const TraceNote& note() const { return note_; }
  void replay(TraceNote replayed) { note_ = std::move(replayed); }
  // Called after the recovery. Returns the crash if a turn is to blame for the loss.
  std::optional<Crash> open(const std::optional<LostOwner>& lost, const CrashList& known,
                            std::int64_t now_ns);

  bool is_tracing() const { return is_tracing_; }
  void stop_tracing() { is_tracing_ = false; }
  bool holds_lock() const { return lock_token_ != 0; }

  // Requires: `is_tracing()`.
  Step before(const Crash& turn, SoloLock& lock, std::int64_t now_ns);
  // The next three functions return whether the note has changed.
  bool after_turn();
  // Takes back the announcement of a turn that will not run now.
  bool withdraw();
  // Ends the watch once the shard has kept its home for `watch_ns`.
  bool expire(std::int64_t now_ns);
  // Called when the note is committed.
  void on_committed(SoloLock& lock);

 private:
  std::optional<Crash> suspect_announced_turn();

  TraceNote note_;
  bool is_tracing_ = false;
  std::int64_t opened_ns_ = 0;
  std::int64_t lock_token_ = 0;
  std::array<std::uint32_t, crash_causes> announced_{};
  std::uint32_t grouped_ = 0;
};

}  // namespace shoal::engine
