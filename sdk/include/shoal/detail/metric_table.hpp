#pragma once
// MetricTable holds the metrics of one module, for the host and for the testkit. It is not compiled into
// modules. abi/module.h specifies the functions. An update takes no lock. [any-thread]
//
// A metric's number is below `metrics_max`. That of its nth set of label values is n * metrics_max higher.
// Set 0 is the metric itself, or the overflow of a metric with labels.

#include <algorithm>
#include <array>
#include <atomic>
#include <bit>
#include <cmath>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <new>
#include <shared_mutex>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "shoal/abi/module.h"
#include "shoal/detail/abi_bytes.hpp"
#include "shoal/detail/names.hpp"
#include "shoal/detail/utf8.hpp"

namespace shoal::detail {

class MetricTable {
 public:
  static constexpr std::uint32_t metrics_max = 64;
  static constexpr std::size_t series_max = 2'000;  // per metric, as Prometheus counts them
  static constexpr std::size_t labels_max = 8;
  static constexpr std::size_t bounds_max = 64;
  static constexpr std::size_t help_bytes_max = 1'024;
  static constexpr std::size_t value_bytes_max = 128;

  struct Definition {
    shoal_metric_kind kind = SHOAL_METRIC_COUNTER;
    std::string name;
    std::string help;
    std::vector<std::string> labels{};
    std::vector<double> bounds{};

    bool is_plain() const { return kind != SHOAL_METRIC_HISTOGRAM && labels.empty(); }
  };
  // The values of one set of label values.
  struct Reading {
    std::vector<std::string> labels;   // empty for the overflow
    std::vector<std::int64_t> values;  // one, or a histogram's cumulative counts, of which the last is +Inf's
    double sum = 0;
  };

  // Sets the ABI's functions for metrics. `table_of` finds the table by the host's state.
  template <MetricTable& (*table_of)(void*)>
  static void bind(shoal_host& host) {
    host.register_metric = [](void* state, shoal_metric_kind kind, shoal_bytes name, shoal_bytes help,
                              std::uint32_t* number) {
      return guarded([&] { return table_of(state).add(kind, name, help, {}, {}, number); });
    };
    host.register_family = [](void* state, shoal_metric_kind kind, shoal_bytes name, shoal_bytes help,
                              const shoal_bytes* labels, std::uint64_t label_count, const double* bounds,
                              std::uint64_t bound_count, std::uint32_t* number) {
      return guarded([&] {
        return table_of(state).add(kind, name, help, {labels, label_count}, {bounds, bound_count}, number);
      });
    };
    host.find_series = [](void* state, std::uint32_t metric, const shoal_bytes* values, std::uint64_t count,
                          std::uint32_t* number) {
      return guarded([&] { return table_of(state).find(metric, {values, count}, number); });
    };
    host.update_metric = [](void* state, std::uint32_t number, std::int64_t value) {
      return table_of(state).update(number, value);
    };
    host.observe_metric = [](void* state, std::uint32_t number, double value) {
      return table_of(state).observe(number, value);
    };
  }

  void close_registration() { is_open_ = false; }
  bool is_open() const { return is_open_; }

  // The other functions require a number below this count.
  std::uint32_t count() const { return count_.load(std::memory_order_acquire); }
  const Definition& definition(std::uint32_t number) const { return metrics_[number]->definition; }
  bool has_overflowed(std::uint32_t number) const { return metrics_[number]->has_overflowed; }

  std::vector<Reading> read(std::uint32_t number) const {
    const Metric& metric = *metrics_[number];
    std::vector<Reading> all;
    if (metric.definition.labels.empty() || metric.has_overflowed) all.push_back(metric.read(0));
    const std::shared_lock lock(metric.mutex);
    for (const auto& [key, set] : metric.sets) {
      Reading& reading = all.emplace_back(metric.read(set));
      for (std::size_t begin = 0; begin < key.size(); begin += reading.labels.back().size() + 1)
        reading.labels.push_back(key.substr(begin, key.find(separator, begin) - begin));
    }
    return all;
  }

 private:
  static constexpr char separator = '\xff';  // never occurs in UTF-8
  // Keeps the cells of different metrics on different cache lines.
  static constexpr std::size_t padding_cells = 8;

  using Cell = std::atomic<std::int64_t>;

  struct Metric {
    explicit Metric(Definition given)
        : definition(std::move(given)),
          stride(is_histogram() ? definition.bounds.size() + 2 : 1),
          sets_max(definition.labels.empty() ? 0 : series_max / (is_histogram() ? stride + 1 : 1)),
          cells((sets_max + 1) * stride + padding_cells) {}

    bool is_histogram() const { return definition.kind == SHOAL_METRIC_HISTOGRAM; }
    Cell* cells_of(std::uint32_t number) { return &cells[number / metrics_max * stride]; }
    Reading read(std::size_t set) const {
      Reading reading;
      const Cell* cell = &cells[set * stride];
      std::int64_t total = 0;
      for (std::size_t bucket = 0; bucket <= definition.bounds.size(); ++bucket)
        reading.values.push_back(total += cell[bucket].load(std::memory_order_relaxed));
      if (is_histogram()) reading.sum = std::bit_cast<double>(cell[stride - 1].load());
      return reading;
    }

    const Definition definition;
    const std::size_t stride;  // the cells of a set: a value, or the buckets and the bits of the sum
    const std::size_t sets_max;
    std::vector<Cell> cells;
    std::atomic<bool> has_overflowed{false};
    alignas(64) mutable std::shared_mutex mutex;
    std::map<std::string, std::uint32_t> sets;  // by the label values, each followed by `separator`
  };

  template <class Function>
  static shoal_status guarded(const Function& function) {
    try {
      return function();
    } catch (const std::bad_alloc&) {
      return SHOAL_STATUS_OUT_OF_MEMORY;
    }
  }

  static bool is_valid(const Definition& metric) {
    const auto is_label = [&](const std::string& label) {
      return is_metric_name(label) && label != "le" && label != "overflow" &&
             std::count(metric.labels.begin(), metric.labels.end(), label) == 1;
    };
    const std::vector<double>& bounds = metric.bounds;
    return is_metric_name(metric.name) && metric.kind >= SHOAL_METRIC_COUNTER &&
           metric.kind <= SHOAL_METRIC_HISTOGRAM &&
           (metric.kind == SHOAL_METRIC_HISTOGRAM) != bounds.empty() &&
           std::all_of(metric.labels.begin(), metric.labels.end(), is_label) &&
           std::all_of(bounds.begin(), bounds.end(), [](double bound) { return std::isfinite(bound); }) &&
           std::adjacent_find(bounds.begin(), bounds.end(), std::greater_equal<>()) == bounds.end();
  }

  // Whether the name is that of one of the histogram's series.
  static bool takes_name(const Definition& metric, const std::string& name) {
    return metric.kind == SHOAL_METRIC_HISTOGRAM &&
           (name == metric.name + "_bucket" || name == metric.name + "_sum" ||
            name == metric.name + "_count");
  }

  // [control]
  shoal_status add(shoal_metric_kind kind, shoal_bytes name, shoal_bytes help,
                   std::span<const shoal_bytes> labels, std::span<const double> bounds,
                   std::uint32_t* number) {
    if (number == nullptr) return SHOAL_STATUS_INVALID_ARGUMENT;
    if (!is_open_) return SHOAL_STATUS_WRONG_PHASE;
    if (labels.size() > labels_max || bounds.size() > bounds_max) return SHOAL_STATUS_TOO_LARGE;
    Definition wanted{kind, std::string(to_view(name)),
                      std::string(utf8_prefix(to_view(help), help_bytes_max))};
    for (const shoal_bytes label : labels) wanted.labels.emplace_back(to_view(label));
    wanted.bounds.assign(bounds.begin(), bounds.end());
    if (!is_valid(wanted)) return SHOAL_STATUS_INVALID_ARGUMENT;
    const std::uint32_t next = count();
    for (std::uint32_t index = 0; index < next; ++index) {
      const Definition& known = definition(index);
      if (takes_name(known, wanted.name) || takes_name(wanted, known.name))
        return SHOAL_STATUS_INVALID_ARGUMENT;
      if (known.name != wanted.name) continue;
      *number = index;
      const bool is_same =
          known.kind == kind && known.labels == wanted.labels && known.bounds == wanted.bounds;
      return is_same ? SHOAL_STATUS_OK : SHOAL_STATUS_INVALID_ARGUMENT;
    }
    if (next == metrics_max) return SHOAL_STATUS_TOO_LARGE;
    metrics_[next] = std::make_unique<Metric>(std::move(wanted));
    count_.store(next + 1, std::memory_order_release);
    *number = next;
    return SHOAL_STATUS_OK;
  }

  shoal_status find(std::uint32_t of, std::span<const shoal_bytes> values, std::uint32_t* number) {
    if (number == nullptr || of >= count() || values.size() != definition(of).labels.size())
      return SHOAL_STATUS_INVALID_ARGUMENT;
    std::string key;
    for (const shoal_bytes given : values) {
      const std::string_view value = utf8_prefix(to_view(given), value_bytes_max);
      const bool is_text = is_utf8(value);
      for (const char byte : value) key += is_text || static_cast<signed char>(byte) >= 0 ? byte : '?';
      key += separator;
    }
    *number = of + metrics_max * set_of(*metrics_[of], key);
    return SHOAL_STATUS_OK;
  }

  static std::uint32_t set_of(Metric& metric, const std::string& key) {
    {
      const std::shared_lock lock(metric.mutex);
      if (const auto found = metric.sets.find(key); found != metric.sets.end()) return found->second;
      if (metric.has_overflowed || key.empty()) return 0;
    }
    const std::scoped_lock lock(metric.mutex);
    if (metric.sets.size() < metric.sets_max || metric.sets.contains(key))
      return metric.sets.try_emplace(key, static_cast<std::uint32_t>(metric.sets.size() + 1)).first->second;
    metric.has_overflowed = true;
    return 0;
  }

  // Returns null if the number is invalid.
  Metric* metric_of(std::uint32_t number) const {
    Metric* metric = number % metrics_max < count() ? metrics_[number % metrics_max].get() : nullptr;
    return metric != nullptr && number / metrics_max <= metric->sets_max ? metric : nullptr;
  }

  shoal_status update(std::uint32_t number, std::int64_t value) const {
    Metric* metric = metric_of(number);
    if (metric == nullptr || metric->is_histogram()) return SHOAL_STATUS_INVALID_ARGUMENT;
    if (metric->definition.kind == SHOAL_METRIC_GAUGE) {
      metric->cells_of(number)->store(value, std::memory_order_relaxed);
    } else if (value >= 0) {
      metric->cells_of(number)->fetch_add(value, std::memory_order_relaxed);
    } else {
      return SHOAL_STATUS_INVALID_ARGUMENT;
    }
    return SHOAL_STATUS_OK;
  }

  shoal_status observe(std::uint32_t number, double value) const {
    Metric* metric = metric_of(number);
    if (metric == nullptr || !metric->is_histogram() || !std::isfinite(value))
      return SHOAL_STATUS_INVALID_ARGUMENT;
    const std::vector<double>& bounds = metric->definition.bounds;
    Cell* cells = metric->cells_of(number);
    cells[std::lower_bound(bounds.begin(), bounds.end(), value) - bounds.begin()].fetch_add(
        1, std::memory_order_relaxed);
    Cell& sum = cells[metric->stride - 1];
    std::int64_t bits = sum.load(std::memory_order_relaxed);
    while (
        !sum.compare_exchange_weak(bits, std::bit_cast<std::int64_t>(std::bit_cast<double>(bits) + value))) {
    }
    return SHOAL_STATUS_OK;
  }

  std::array<std::unique_ptr<Metric>, metrics_max> metrics_;
  std::atomic<std::uint32_t> count_{0};  // published after the metric has been constructed
  std::atomic<bool> is_open_{true};
};

}  // namespace shoal::detail
