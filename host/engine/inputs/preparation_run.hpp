#pragma once
// PreparationRun calls the sources' RecordPreparers on a lane. It attributes a crash or a hang to the record,
// and retries the records for which partitions wait. See ../formats.md. [lane]

#include <cstdint>
#include <string>
#include <vector>

#include "host/engine/inputs/lane_sources.hpp"
#include "host/engine/turns/decoded_message.hpp"

namespace shoal::engine {

struct Prepared;

class PreparationRun {
 public:
  explicit PreparationRun(LaneContext& ctx) : ctx_(ctx) { ctx.turn.set_decoded(decoded_.abi()); }

  // See RecordPreparer::prepare. Requires: the reader has a preparer.
  Prepared prepare(const SourceReader& reader, const LanePartition& partition, shoal_record& record);
  // Must follow each `prepare`, after the record's turn if it has one, and before a module can be unloaded.
  void finish() { decoded_.clear(); }
  // Resumes the partitions whose next records no longer have to wait.
  void tick(const LaneSources& sources);

 private:
  struct KnownCrash {
    Crash crash;
    bool suspends = false;
  };

  void follow_crashes();
  Prepared screen(const SourceReader& reader, const modules::EntityType& type, const shoal_record& record);

  LaneContext& ctx_;
  std::uint64_t crashes_version_ = 0;
  std::vector<KnownCrash> crashes_;  // those that happened during a preparation
  std::string why_;
  DecodedMessage decoded_;
};

}  // namespace shoal::engine
