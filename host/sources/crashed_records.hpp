#pragma once
// CrashedRecords lists the Kafka records whose handling crashed this host's process. It reads the file that
// the signal handler in lanes/turns/crash_report.hpp writes. [control]
//
// Only the crashes of the last day are counted. That is long enough to detect a crash loop, and it lets a
// record that has since succeeded be forgotten eventually. An exit that bypasses the signal handler, such as
// SIGKILL, is not recorded.

#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "shoal/base/ids.hpp"

namespace shoal::sources {

struct CrashedRecord {
  std::string topic;
  Partition partition;
  Offset offset;
  std::uint32_t count = 0;
};

// After this many crashes, a record is considered a poison record.
inline constexpr std::uint32_t crashes_max = 3;

class CrashedRecords {
 public:
  CrashedRecords() = default;
  // Reads `file` if it exists, and compacts the file. Malformed lines are skipped.
  CrashedRecords(const std::filesystem::path& file, std::int64_t now_s);

  // Returns the partition's crashed records, sorted by offset.
  std::vector<CrashedRecord> of(std::string_view topic, Partition partition) const;

 private:
  std::vector<CrashedRecord> records_;
};

}  // namespace shoal::sources
