#pragma once
// The metrics that a module registers with Host. Each is a small handle, which can be copied, and is valid
// while the module is loaded. A default-constructed handle ignores updates. [any-thread]

#include <concepts>
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "shoal/abi/module.h"
#include "shoal/detail/abi_bytes.hpp"

namespace shoal {

namespace detail {
struct MetricHandle {
  const shoal_host* host = nullptr;
  std::uint32_t number = 0;
};
}  // namespace detail

// A metric that only increases. A negative increment is ignored.
class Counter {
 public:
  Counter() = default;
  explicit Counter(detail::MetricHandle handle) : handle_(handle) {}
  void add(std::int64_t increment = 1) const {
    if (handle_.host != nullptr) handle_.host->update_metric(handle_.host->state, handle_.number, increment);
  }

 private:
  detail::MetricHandle handle_;
};

// A metric that can rise and fall.
class Gauge {
 public:
  Gauge() = default;
  explicit Gauge(detail::MetricHandle handle) : handle_(handle) {}
  void set(std::int64_t value) const {
    if (handle_.host != nullptr) handle_.host->update_metric(handle_.host->state, handle_.number, value);
  }

 private:
  detail::MetricHandle handle_;
};

// Counts values in buckets, and sums them. A value that is not finite is ignored.
class Histogram {
 public:
  Histogram() = default;
  explicit Histogram(detail::MetricHandle handle) : handle_(handle) {}
  void observe(double value) const {
    if (handle_.host != nullptr) handle_.host->observe_metric(handle_.host->state, handle_.number, value);
  }

 private:
  detail::MetricHandle handle_;
};

// A Counter, Gauge or Histogram with `label_count` labels.
template <class Metric, std::size_t label_count = 1>
class Labelled {
 public:
  Labelled() = default;
  explicit Labelled(detail::MetricHandle handle) : handle_(handle) {}

  // Returns the metric for these label values, each truncated to 128 bytes. The call takes a shared lock, so
  // keep the result on a hot path. A metric has at most 2,000 series, and a histogram needs three more than
  // it has bounds for each set of values. Further sets share one metric with the label overflow="true".
  template <std::convertible_to<std::string_view>... Values>
  Metric with(const Values&... values) const {
    static_assert(sizeof...(Values) == label_count, "pass one value for each of the metric's labels");
    const shoal_bytes all[] = {detail::to_abi(std::string_view(values))...};
    detail::MetricHandle found = handle_;
    const bool is_found =
        found.host != nullptr && found.host->find_series(found.host->state, handle_.number, all, label_count,
                                                         &found.number) == SHOAL_STATUS_OK;
    return is_found ? Metric(found) : Metric();
  }

 private:
  detail::MetricHandle handle_;
};

}  // namespace shoal
