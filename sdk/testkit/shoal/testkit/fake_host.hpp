#pragma once
// FakeHost implements the host interface for a module under test. It records log lines, metrics and memory
// use for assertions.

#include <cstdint>
#include <mutex>
#include <new>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "shoal/abi/module.h"
#include "shoal/detail/abi_bytes.hpp"
#include "shoal/detail/metric_table.hpp"
#include "shoal/detail/type_info.hpp"
#include "shoal/host.hpp"
#include "shoal/testkit/misuse.hpp"

namespace shoal::testkit {

struct LogLine {
  LogLevel level;
  std::string text;
};

// The values that a histogram has observed.
struct Observations {
  std::int64_t count = 0;
  double sum = 0;
  std::vector<std::int64_t> buckets{};  // for each bound, the number of values that do not exceed it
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
    shoal::detail::MetricTable::bind<&metrics_of>(abi_);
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

  // The value of a counter or gauge, which is 0 for label values that have not been used. Without values, it
  // is that of the overflow, if there is one. Throws Misuse if the module has not registered such a metric.
  std::int64_t metric(std::string_view name, const std::vector<std::string>& labels = {}) const {
    const auto reading = read(name, labels);
    if (reading.values.size() > 1)
      throw Misuse("read the histogram '" + std::string(name) + "' with histogram()");
    return reading.values.back();
  }
  // The same for a histogram.
  Observations histogram(std::string_view name, const std::vector<std::string>& labels = {}) const {
    const auto reading = read(name, labels);
    if (reading.values.size() == 1) throw Misuse("the metric '" + std::string(name) + "' is not a histogram");
    return {reading.values.back(), reading.sum, {reading.values.begin(), reading.values.end() - 1}};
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
  void end_setup() { metrics_.close_registration(); }

 private:
  static constexpr std::size_t log_bytes_max = 4096;

  static FakeHost& of(void* state) { return *static_cast<FakeHost*>(state); }
  static shoal::detail::MetricTable& metrics_of(void* state) { return of(state).metrics_; }

  shoal::detail::MetricTable::Reading read(std::string_view name,
                                           const std::vector<std::string>& labels) const {
    for (std::uint32_t number = 0; number < metrics_.count(); ++number) {
      const auto& metric = metrics_.definition(number);
      if (metric.name != name) continue;
      if (labels.size() != metric.labels.size() && !(labels.empty() && metrics_.has_overflowed(number)))
        throw Misuse("pass one value for each label of the metric '" + metric.name + "'");
      for (const auto& reading : metrics_.read(number)) {
        if (reading.labels == labels) return reading;
      }
      return {labels, std::vector<std::int64_t>(metric.bounds.size() + 1)};
    }
    throw Misuse("the module has registered no metric '" + std::string(name) + "'");
  }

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
    if (host.metrics_.is_open() || host.not_ready_reason_) host.not_ready_reason_ = detail::to_view(reason);
  }

  static void set_ready(void* state) {
    const std::scoped_lock lock(of(state).mutex_);
    of(state).not_ready_reason_.reset();
  }

  shoal_host abi_{};
  mutable std::mutex mutex_;
  std::vector<LogLine> lines_;
  std::optional<std::string> not_ready_reason_;
  shoal::detail::MetricTable metrics_;
  std::uint64_t allocated_bytes_ = 0;
};

}  // namespace shoal::testkit
