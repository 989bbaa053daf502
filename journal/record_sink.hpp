#pragma once
// A RecordSink receives the records that are read from a shard's log, one at a time.

#include <string_view>

#include "journal/ids.hpp"

namespace shoal::journal {

class RecordSink {
 public:
  virtual ~RecordSink() = default;
  // The record's checksum has been verified. The bytes are valid during the call.
  virtual void record(LogShard shard, std::string_view bytes) = 0;
};

}  // namespace shoal::journal
