#pragma once
// ApplicationLogs gives access to the journal's two `_application` logs, in files or in Kafka. It has no
// threads, files or connections of its own between calls. The calls block, and the class is not thread-safe.
//
// Errors: `refused` if the log seems to be damaged, which a concurrent writer can also cause; bad_config if
// an operator must act; otherwise a retry may succeed.

#include <cstdint>
#include <memory>

#include "host/application/blob_reader.hpp"
#include "host/storage/log_wait.hpp"
#include "journal/lane_log.hpp"

namespace shoal::control {

class ApplicationLogs {
 public:
  // `contested`: a writer is taking the log over, and may void its predecessor's uncommitted records.
  enum class Tail : std::uint8_t { settled, contested };

  virtual ~ApplicationLogs() = default;

  // Reads a log as its next owner would find it, without claiming it and without creating anything.
  virtual Result<Tail> read(ShardId shard, application::BlobReader& reader, LogWait& wait) = 0;
  // Returns a new owner for the logs. This object must outlive it.
  virtual Result<std::unique_ptr<journal::LaneLog>> open(LogWait& wait) = 0;
};

}  // namespace shoal::control
