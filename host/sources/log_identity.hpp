#pragma once
// LogIdentity detects whether a Kafka partition's log is still the same log that was read before.
//
// A recreated topic has different records at the same offsets, but the same name and partition count. One
// broker query reveals the difference: the offset of the first record at or after a time T. For a fixed T,
// the answer of one log never decreases, because records are appended at the end and deleted from the start.
// T is chosen just after the last consumed record. The same log therefore answers with nothing or with a
// later offset, whereas a recreated log with newer records answers with its first offset.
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
