#pragma once
// ContinuousReplay accompanies a recovery that began as a read-ahead (read_ahead.md). An ordinary recovery
// starts at the last checkpoint, and so never sees what that checkpoint has superseded. This one may pass any
// number of checkpoints, full or light, so at the end of each it drops the emits, tells, positions and
// answers that the checkpoint has not repeated.
//
// An instance is owned by the shard's journal until the shard opens. [lane]

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <utility>

#include "host/engine/shard_log/pending_emits.hpp"
#include "host/engine/shard_tables/request_window.hpp"
#include "host/engine/shard_tables/source_positions.hpp"
#include "host/engine/shard_tables/tell_windows.hpp"

namespace shoal::engine {

class ContinuousReplay {
 public:
  struct Needs {
    SourcePositions& positions;
    PendingEmits& emits;
    TellWindows& tells;
    RequestWindow& answers;
  };

  explicit ContinuousReplay(const Needs& needs) : needs_(needs) {}

  // The last log record that has been replayed. Its epoch and sequence number are 0 if there is none.
  const journal::RecordHeader& last() const { return last_; }
  // Called for each log record or fragment, with its encoded size, before the other components get it.
  void replay(const journal::Record& record, std::size_t bytes);

 private:
  struct Begun {
    journal::Sequence sequence;
    std::uint32_t answer_generation = 0;
    std::set<std::pair<std::uint32_t, Partition>> positions{};  // those that the checkpoint repeats
  };

  void end_checkpoint();

  Needs needs_;
  journal::RecordHeader last_;
  std::optional<Begun> checkpoint_;
};

}  // namespace shoal::engine
