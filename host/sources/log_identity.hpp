#pragma once
// LogIdentity detects whether a Kafka partition's log is still the same log that was read before.
//
// A recreated topic has the same name and partition count, but different records at the same offsets. To tell
// the two apart, the caller repeatedly asks the broker for the offset of the first record at or after a fixed
// time T, which is just after the timestamp of a consumed record. As long as the log is the same, the answer
// for T never decreases. If the first query finds no record, later answers are at or beyond the offset that
// the consumer had then. In a recreated log all records are newer than T, so the broker returns that log's
// first offset. An answer that is lower than expected therefore reveals a new log.
//
// The class does no I/O; the caller makes the query. A new log that was filled with old timestamps cannot be
// detected.

#include <cstdint>
#include <optional>

#include "shoal/base/ids.hpp"

namespace shoal::sources {

enum class LogAnswer { same, another, unknown };

class LogIdentity {
 public:
  // Returns the timestamp to query. `last_ms` is the timestamp of the last consumed record, if any. `next` is
  // the offset after that record, or an earlier offset.
  std::optional<std::int64_t> question(std::optional<std::int64_t> last_ms, Offset next);

  // Evaluates the broker's answer. `first` is the offset of the first record at or after the queried time, if
  // there is such a record.
  LogAnswer answer(std::optional<Offset> first);

  // The consumer's offset at the time when the query was created.
  Offset asked_at() const { return next_; }

  // True if there is an earlier answer to compare with.
  bool is_known() const { return least_.has_value(); }

 private:
  std::optional<std::int64_t> asked_ms_;
  Offset next_;                  // the consumer's offset when the query was created
  std::optional<Offset> least_;  // a lower bound for later answers of the same log
};

}  // namespace shoal::sources
