#pragma once
// Progress adds up the status documents of the demo's hosts, and formats the status line. [main]

#include <chrono>
#include <cstdint>
#include <map>
#include <string>

#include "host/api/status.hpp"

namespace shoal::command::demo {

class Progress {
 public:
  // Counts only the first pipeline, and ignores a host that does not run it yet.
  void update(const std::string& host, const management::Status& status);
  // The work of a removed host stays in the totals.
  void remove(const std::string& host);

  // The records that the hosts have processed or rejected.
  std::uint64_t finished() const;
  // The sum of the partitions' committed offsets.
  std::uint64_t committed() const;

  // The line shows the rate over `elapsed`, which is the time since the previous call.
  std::string line(std::chrono::duration<double> elapsed);

 private:
  struct Counts {
    std::uint64_t finished = 0;
    std::uint64_t alerts = 0;
    std::uint64_t entities = 0;
    std::uint64_t lag = 0;
    double p99_us = 0;
  };

  std::map<std::string, Counts> hosts_;
  Counts removed_;
  std::map<std::int32_t, std::int64_t> committed_;  // by partition
  std::uint64_t finished_at_line_ = 0;
};

}  // namespace shoal::command::demo
