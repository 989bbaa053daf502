#pragma once
// HostTable implements the ABI's shoal_host, the functions that a module can call for allocation, logging and
// metrics. Each Generation (loaded version of a module) owns one HostTable, and outlives every call from the
// module. The ABI says on which threads each function may be called, and any thread may call `metrics`. There
// are at most `metrics_max` metrics, and an update is one relaxed atomic operation.

#include <array>
#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "host/modules/readiness.hpp"
#include "shoal/abi/module.h"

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
  static constexpr std::uint32_t metrics_max = 64;
  static constexpr std::uint64_t log_bytes_max = 4'096;
  static constexpr std::uint64_t help_bytes_max = 1'024;
  static constexpr std::uint64_t published_bytes_max = 4 * 1024 * 1024;

  // `module` names the module in the log. `data_directory` is empty unless the module is a bundle.
  HostTable(std::string module, std::string host_version, LogFunction log, std::string data_directory = "",
            std::string cache_directory = "");
  HostTable(const HostTable&) = delete;
  HostTable& operator=(const HostTable&) = delete;

  // The result is valid as long as this object exists.
  const shoal_host* abi() const { return &abi_; }
  std::vector<MetricValue> metrics() const;
  // The last argument of `publish_metrics`, which has not been validated, or null.
  std::shared_ptr<const std::string> published_metrics() const;
  const Readiness& readiness() const { return readiness_; }

  // Metrics may be registered, and readiness withdrawn, only while the generation is being loaded. [control]
  void close_registration() { registration_open_ = false; }

  // Logs a message from the host about this module.
  void log(shoal_log_level level, std::string_view text) const;

 private:
  struct alignas(64) Metric {  // one cache line each, because threads update different metrics at once
    std::atomic<std::int64_t> value{0};
    shoal_metric_kind kind = SHOAL_METRIC_COUNTER;
    std::string name;
    std::string help;
  };

  static void abi_log(void* state, shoal_log_level level, shoal_bytes text);
  static void abi_set_not_ready(void* state, shoal_bytes reason) noexcept;
  static void abi_set_ready(void* state);
  static shoal_status abi_register_metric(void* state, shoal_metric_kind kind, shoal_bytes name,
                                          shoal_bytes help, std::uint32_t* metric);
  static shoal_status abi_update_metric(void* state, std::uint32_t metric, std::int64_t value);
  static shoal_status abi_publish_metrics(void* state, shoal_bytes json) noexcept;
  shoal_status register_metric(shoal_metric_kind kind, std::string_view name, std::string_view help,
                               std::uint32_t& metric);

  std::string module_;
  std::string host_version_;
  LogFunction log_;
  std::string data_directory_;
  std::string cache_directory_;
  std::array<Metric, metrics_max> metrics_;
  std::atomic<std::uint32_t> metric_count_{0};  // published after the metric's fields are written
  std::atomic<bool> registration_open_{true};
  mutable std::mutex published_mutex_;
  std::shared_ptr<const std::string> published_;
  Readiness readiness_;
  shoal_host abi_;
};

}  // namespace shoal::modules
