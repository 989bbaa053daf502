#pragma once
// CrashedRecords: the records whose turns crashed this host's process, as recorded by the lanes' crash
// report. [control]
//
// Only the crashes of the last day are counted: a crash loop is faster than that, and a record that has since
// succeeded is eventually forgotten. An exit that bypasses the signal handler, such as SIGKILL, is not
// recorded.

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
  // Reads `file` if it exists, and compacts it. Malformed lines are skipped.
  CrashedRecords(const std::filesystem::path& file, std::int64_t now_s);

  // Sorted by offset.
  std::vector<CrashedRecord> of(std::string_view topic, Partition partition) const;

 private:
  std::vector<CrashedRecord> records_;
};

}  // namespace shoal::sources
