#pragma once
// RejectionMonitor reports the health issues about this host's dead letters: the types that reject too much
// of their input, and open circuit breakers. [any-thread]

#include <cstdint>
#include <map>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "host/api/check.hpp"
#include "host/engine/counters/dead_letter_log.hpp"
#include "host/engine/group/type_directory.hpp"
#include "host/features/diagnostics/dead_letter_window.hpp"

namespace shoal::control {

class RejectionMonitor {
 public:
  struct Options {
    std::string host;  // this host's name
    const engine::TypeDirectory* types = nullptr;
    const engine::DeadLetterLog* dead_letters = nullptr;  // supplies the examples
  };

  explicit RejectionMonitor(Options options) : options_(std::move(options)) {}

  // Returns the check that fails while circuit breakers are open.
  management::Check check_breakers() const;
  // Call it at least once a second, because it also samples the counters.
  void add_warnings(std::vector<management::HealthIssue>& issues);

 private:
  const Options options_;
  std::mutex mutex_;  // guards `windows_`
  std::map<engine::TypeNumber, DeadLetterWindow> windows_;
};

}  // namespace shoal::control
