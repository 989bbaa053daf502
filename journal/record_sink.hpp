#pragma once
// RecordSink: takes the records that are read from a log, one at a time.

#include <string_view>

#include "journal/ids.hpp"

namespace shoal::journal {

class RecordSink {
 public:
  virtual ~RecordSink() = default;
  // The record's sum has been seen to; the bytes live until the call returns.
  virtual void record(LogShard shard, std::string_view bytes) = 0;
};

}  // namespace shoal::journal
