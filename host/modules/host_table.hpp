#pragma once
// HostTable implements the ABI's shoal_host, the functions that a module can call for allocation, logging and
// metrics. Each Generation (loaded version of a module) owns one HostTable, and outlives every call from the
// module. The ABI says on which threads each function may be called, and any thread may read the metrics.

#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "host/modules/readiness.hpp"
#include "shoal/abi/module.h"

namespace shoal::detail {
class MetricTable;
}

namespace shoal::modules {

// Receives the log lines of modules, truncated to 4,096 bytes. [any-thread]
using LogFunction =
    std::function<void(shoal_log_level level, std::string_view module, std::string_view text)>;

struct MetricValue {
  std::string name;
  std::string help;
  shoal_metric_kind kind = SHOAL_METRIC_COUNTER;
  std::int64_t value = 0;
};

class HostTable {
 public:
  static constexpr std::uint64_t log_bytes_max = 4'096;
  static constexpr std::uint64_t published_bytes_max = 4 * 1024 * 1024;

  // `module` names the module in the log. `data_directory` is empty unless the module is a bundle.
  HostTable(std::string module, std::string host_version, LogFunction log, std::string data_directory = "",
            std::string cache_directory = "");
  HostTable(const HostTable&) = delete;
  HostTable& operator=(const HostTable&) = delete;

  // The result is valid as long as this object exists.
  const shoal_host* abi() const { return &abi_; }
  // The counters and gauges without labels.
  std::vector<MetricValue> metrics() const;
  // Returns a function that reads the other registered metrics, in the format of `publish_metrics`. It may
  // outlive this object.
  std::function<std::string()> metric_families() const;
  // The names of the metrics that have had more label values than they can keep.
  std::vector<std::string> overflowed_metrics() const;
  // The last argument of `publish_metrics`, which has not been validated, or null.
  std::shared_ptr<const std::string> published_metrics() const;
  const Readiness& readiness() const { return readiness_; }

  // Metrics may be registered, and readiness withdrawn, only while the generation is being loaded. [control]
  void close_registration();

  // Logs a message from the host about this module.
  void log(shoal_log_level level, std::string_view text) const;

 private:
  static shoal::detail::MetricTable& metrics_of(void* state);
  static void abi_log(void* state, shoal_log_level level, shoal_bytes text);
  static void abi_set_not_ready(void* state, shoal_bytes reason) noexcept;
  static void abi_set_ready(void* state);
  static shoal_status abi_publish_metrics(void* state, shoal_bytes json) noexcept;

  std::string module_;
  std::string host_version_;
  LogFunction log_;
  std::string data_directory_;
  std::string cache_directory_;
  std::shared_ptr<shoal::detail::MetricTable> metrics_;
  mutable std::mutex published_mutex_;
  std::shared_ptr<const std::string> published_;
  Readiness readiness_;
  shoal_host abi_{};
};

}  // namespace shoal::modules
