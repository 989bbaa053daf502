#pragma once
// InputTimes holds, for each partition of a source, a Unix time before which all of its records have reached
// their entities, including the forwarded ones. Lanes report this host's partitions, and members the others.
// A missing or outdated report gives an earlier time, so it can only delay an expiry. [any-thread]

#include <cstdint>
#include <map>
#include <mutex>
#include <string>

namespace shoal::sources {

class InputTimes {
 public:
  // Adds a partition, named "topic/partition", or notes where it is read now.
  void track(const std::string& partition, bool is_read_here);
  // Has no effect unless the partition is read here.
  void set_own(const std::string& partition, std::int64_t unix_ms);
  // Returns 0 until each partition has been reported.
  std::int64_t earliest_ms() const;

  // Returns the times of this host's partitions, for another member's `merge`.
  std::string encode_own() const;
  // Ignores unknown and own partitions, and everything from the first malformed line on.
  void merge(const std::string& report);

 private:
  struct Entry {
    std::int64_t unix_ms = 0;
    bool is_read_here = false;
  };

  void update(const std::string& partition, Entry entry);

  mutable std::mutex mutex_;  // guards `entries_`
  std::map<std::string, Entry> entries_;
};

}  // namespace shoal::sources
