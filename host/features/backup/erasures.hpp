#pragma once
// Erasures removes the data of erased entities from a copy of one shard's log. A log keeps that data until
// its next checkpoint, whereas a backup may be kept for years. The class does no I/O.

#include <cstddef>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "journal/record.hpp"

namespace shoal::backup {

class Erasures {
 public:
  // Call it for consecutive records of the log. A log may be scrubbed several times, for one range each.
  void note(const journal::Record& record);
  // Estimates the memory in use.
  std::size_t bytes() const { return bytes_; }

  // Returns the record without the states, events and reminders that a later record erases. A recovery gets
  // the same result from either version. The result is valid as long as `record`, and until the next call.
  journal::RecordBody scrubbed(const journal::Record& record);

 private:
  std::map<std::string, journal::Sequence, std::less<>> last_;  // each id's last erasure
  std::size_t bytes_ = 0;
  std::vector<journal::ChangeTime> change_times_;
  std::vector<journal::StoredState> states_;
  std::vector<journal::Reminder> reminders_;
};

}  // namespace shoal::backup
