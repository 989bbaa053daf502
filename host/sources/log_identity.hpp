#pragma once
// LogIdentity: detects whether a partition's log is still the one that was read before.
//
// A recreated topic has different records at the same offsets, but the same name and partition count. One
// broker query reveals it: the offset of the first record at or after time T. For a fixed T, one log's answer
// never decreases, because records are appended at the end and deleted from the start. T is just after the
// last consumed record, so the same log answers with nothing or with a later offset, whereas a recreated log
// with newer records answers with its first offset.
//
// Pure. It cannot detect a new log that was filled with old timestamps.

#include <cstdint>
#include <optional>

#include "shoal/base/ids.hpp"

namespace shoal::sources {

enum class LogAnswer { same, another, unknown };

class LogIdentity {
 public:
  // Returns the timestamp to query. `last_ms` is that of the last consumed record, if any; `next` is the
  // offset after that record, or an earlier one.
  std::optional<std::int64_t> question(std::optional<std::int64_t> last_ms, Offset next);

  // `first` is the offset of the first record at or after that time, if there is one.
  LogAnswer answer(std::optional<Offset> first);

  // The read position when the query was created.
  Offset asked_at() const { return next_; }

  // True if there is an earlier answer to compare with.
  bool is_known() const { return least_.has_value(); }

 private:
  std::optional<std::int64_t> asked_ms_;
  Offset next_;                  // when the query was created
  std::optional<Offset> least_;  // a lower bound for later answers of the same log
};

}  // namespace shoal::sources
