#pragma once
// FakeHost implements the host interface for a module under test. It records log lines, metrics and memory
// use for assertions.

#include <cstdint>
#include <map>
#include <mutex>
#include <new>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "shoal/abi/module.h"
#include "shoal/detail/abi_bytes.hpp"
#include "shoal/detail/names.hpp"
#include "shoal/detail/type_info.hpp"
#include "shoal/host.hpp"
#include "shoal/testkit/misuse.hpp"

namespace shoal::testkit {

struct LogLine {
  LogLevel level;
  std::string text;
};

// Not movable, because the ABI struct points to it. The ABI functions are thread-safe.
class FakeHost {
 public:
  FakeHost() {
    abi_.size = sizeof(abi_);
    abi_.abi = SHOAL_ABI;
    abi_.state = this;
    abi_.version = detail::testkit_version;
    abi_.allocator = {sizeof(shoal_allocator), 0, this, &allocate, &release};
    abi_.log = &log;
    abi_.set_not_ready = &set_not_ready;
    abi_.set_ready = &set_ready;
    abi_.register_metric = &register_metric;
    abi_.update_metric = &update_metric;
    abi_.publish_metrics = [](void*, shoal_bytes) -> shoal_status { return SHOAL_STATUS_OK; };
#ifdef SHOAL_DATA_DIRECTORY  // shoal_add_module() defines it for the tests of a bundle with DATA
    abi_.data_directory = SHOAL_DATA_DIRECTORY;
#endif
  }
  FakeHost(const FakeHost&) = delete;
  FakeHost& operator=(const FakeHost&) = delete;

  const shoal_host* abi() const { return &abi_; }

  std::vector<LogLine> lines() const {
    const std::scoped_lock lock(mutex_);
    return lines_;
  }

  // Throws Misuse if the module has not registered the metric.
  std::int64_t metric(std::string_view name) const {
    const std::scoped_lock lock(mutex_);
    for (const Metric& metric : metrics_) {
      if (metric.name == name) return metric.value;
    }
    throw Misuse("the module has registered no metric '" + std::string(name) + "'");
  }

  // Why the module is not ready, or nullopt if it is. Unlike a host, the testkit runs turns in either case.
  std::optional<std::string> not_ready_reason() const {
    const std::scoped_lock lock(mutex_);
    return not_ready_reason_;
  }

  // The number of bytes that the module holds from the host's allocator.
  std::uint64_t allocated_bytes() const {
    const std::scoped_lock lock(mutex_);
    return allocated_bytes_;
  }

  // Ends the setup phase, after which no more metrics can be registered.
  void end_setup() { setting_up_ = false; }

 private:
  static constexpr std::size_t metrics_max = 64;
  static constexpr std::size_t log_bytes_max = 4096;

  struct Metric {
    std::string name;
    shoal_metric_kind kind;
    std::int64_t value;
  };

  static FakeHost& of(void* state) { return *static_cast<FakeHost*>(state); }

  static void* allocate(void* state, std::uint64_t size, std::uint64_t alignment) {
    void* memory = ::operator new(size, std::align_val_t{alignment}, std::nothrow);
    if (memory == nullptr) return nullptr;
    const std::scoped_lock lock(of(state).mutex_);
    of(state).allocated_bytes_ += size;
    return memory;
  }

  static void release(void* state, void* memory, std::uint64_t size, std::uint64_t alignment) {
    ::operator delete(memory, std::align_val_t{alignment});
    const std::scoped_lock lock(of(state).mutex_);
    of(state).allocated_bytes_ -= size;
  }

  static void log(void* state, shoal_log_level level, shoal_bytes text) {
    const std::scoped_lock lock(of(state).mutex_);
    of(state).lines_.push_back(
        {LogLevel{level}, std::string(detail::to_view(text).substr(0, log_bytes_max))});
  }

  static void set_not_ready(void* state, shoal_bytes reason) {
    FakeHost& host = of(state);
    const std::scoped_lock lock(host.mutex_);
    if (host.setting_up_ || host.not_ready_reason_) host.not_ready_reason_ = detail::to_view(reason);
  }

  static void set_ready(void* state) {
    const std::scoped_lock lock(of(state).mutex_);
    of(state).not_ready_reason_.reset();
  }

  static shoal_status register_metric(void* state, shoal_metric_kind kind, shoal_bytes name, shoal_bytes,
                                      std::uint32_t* number) {
    FakeHost& host = of(state);
    const std::scoped_lock lock(host.mutex_);
    if (!host.setting_up_) return SHOAL_STATUS_WRONG_PHASE;
    const std::string_view text = detail::to_view(name);
    if (!shoal::detail::is_metric_name(text)) return SHOAL_STATUS_INVALID_ARGUMENT;
    if (kind != SHOAL_METRIC_COUNTER && kind != SHOAL_METRIC_GAUGE) return SHOAL_STATUS_INVALID_ARGUMENT;
    for (std::size_t i = 0; i < host.metrics_.size(); ++i) {
      if (host.metrics_[i].name != text) continue;
      *number = static_cast<std::uint32_t>(i);
      return host.metrics_[i].kind == kind ? SHOAL_STATUS_OK : SHOAL_STATUS_INVALID_ARGUMENT;
    }
    if (host.metrics_.size() == metrics_max) return SHOAL_STATUS_TOO_LARGE;
    *number = static_cast<std::uint32_t>(host.metrics_.size());
    host.metrics_.push_back({std::string(text), kind, 0});
    return SHOAL_STATUS_OK;
  }

  static shoal_status update_metric(void* state, std::uint32_t number, std::int64_t value) {
    FakeHost& host = of(state);
    const std::scoped_lock lock(host.mutex_);
    if (number >= host.metrics_.size()) return SHOAL_STATUS_INVALID_ARGUMENT;
    Metric& metric = host.metrics_[number];
    metric.value = metric.kind == SHOAL_METRIC_COUNTER ? metric.value + value : value;
    return SHOAL_STATUS_OK;
  }

  shoal_host abi_{};
  mutable std::mutex mutex_;
  std::vector<LogLine> lines_;
  std::optional<std::string> not_ready_reason_;
  std::vector<Metric> metrics_;
  std::uint64_t allocated_bytes_ = 0;
  bool setting_up_ = true;
};

}  // namespace shoal::testkit
