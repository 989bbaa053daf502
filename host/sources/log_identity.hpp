#pragma once
// LogIdentity detects whether a Kafka partition's log is still the same log that was read before.
//
// A recreated topic has the same name and partition count, but different records at the same offsets. To tell
// the two apart, the caller asks the broker for the offset of the first record at or after a time T, which is
// just after the last consumed record. The original log returns no offset, or one at or beyond the consumer's
// position, and never returns a lower offset for the same T later. In a recreated log all records are newer
// than T, so the broker returns that log's first offset, which is below the consumer's position.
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
