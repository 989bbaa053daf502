#pragma once
// CrashLog keeps a shard's crashes and the notes of its TurnTrace in the shard's log, so that both move with
// the shard. An instance is owned by the shard's journal. The functions that append require that nothing is
// staged for the next log record. [lane]

#include <cstdint>
#include <optional>

#include "host/engine/shard_log/log_appender.hpp"
#include "host/engine/turns/turn_trace.hpp"

namespace shoal::engine {

class CrashLog {
 public:
  explicit CrashLog(LogAppender& log) : log_(log) {}

  TurnTrace& trace() { return trace_; }

  // Forgets what has been replayed or appended.
  void clear();
  void claimed(const journal::Claimed& outcome);
  void replay(const journal::Crashes& record);
  // See TurnTrace::open. Appends the conclusions.
  std::optional<Crash> open(const CrashList& known, std::int64_t now_ns);

  // Appends those of the shard's crashes that the log lacks.
  void append_new(const CrashList& known);
  void append_note();
  // The sequence number of the last note.
  std::uint64_t noted() const { return noted_; }
  // Appends everything again, at the start of a checkpoint.
  void append_to_checkpoint();

 private:
  LogAppender& log_;
  CrashList logged_;
  TurnTrace trace_;
  std::optional<TurnTrace::LostOwner> lost_;
  std::uint64_t noted_ = 0;
};

}  // namespace shoal::engine
