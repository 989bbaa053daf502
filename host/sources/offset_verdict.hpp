#pragma once
// judge_offset decides what to do when a Kafka partition's next offset is out of range. It does no I/O.

#include <cstdint>
#include <map>
#include <string>

#include "host/config/config.hpp"
#include "host/kafka/topics.hpp"

namespace shoal::sources {

struct OffsetVerdict {
  enum class Kind {
    resume,  // continue at the offset `at`
    hold,    // pause the partition until the operator intervenes
  };
  Kind kind = Kind::hold;
  Offset at;
  std::uint64_t lost = 0;  // an upper bound on the records that were never read
  std::string reason;      // what was lost and, for `hold`, advice for the operator
};

// The options with which a seek moves the partitions to `targets`, which are keyed by the partitions' names.
std::string seek_options(const std::map<std::string, Offset>& targets);
// The commands that pause the source, make that seek, and resume the source.
std::string seek_commands(const std::string& source, const std::map<std::string, Offset>& targets);

// Advice for partitions that have lost records which were processed. `targets` has the offset of the first
// new record, by the partition's name. The second function adds the ways out for a topic that was recreated.
std::string seek_step(const std::string& source, const std::map<std::string, Offset>& targets);
std::string reset_step(const std::string& source);

// `next` is the offset to read, and `log` is the range of offsets that the partition has. The source's
// `lost_records` setting selects the policy. The advice depends on where the offsets are stored. That for a
// durable type beyond the end is left to the caller.
OffsetVerdict judge_offset(Offset next, kafka::Watermarks log, const config::Source& source, bool is_durable);

}  // namespace shoal::sources
