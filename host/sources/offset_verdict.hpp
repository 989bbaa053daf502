#pragma once
// Decides what to do when a partition's next offset is out of range. Pure.

#include <cstdint>
#include <string>

#include "host/config/config.hpp"
#include "host/kafka/topics.hpp"

namespace shoal::sources {

struct OffsetVerdict {
  enum class Kind {
    resume,  // at `at`
    hold,    // until the operator intervenes
  };
  Kind kind = Kind::hold;
  Offset at;
  std::uint64_t lost = 0;  // an upper bound on the records that were never read
  std::string reason;      // what was lost and, for `hold`, advice for the operator
};

// `next` is the offset to read, and `log` is the partition's range. The source's `lost_records` selects the
// policy. The advice depends on where the offsets are stored, which for a durable type is the journal.
OffsetVerdict judge_offset(Offset next, kafka::Watermarks log, const config::Source& source, bool is_durable);

}  // namespace shoal::sources
