#include "host/modules/host_table.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <new>
#include <utility>

#include "host/modules/logged_error.hpp"
#include "shoal/base/bytes.hpp"
#include "shoal/detail/names.hpp"
#include "shoal/detail/utf8.hpp"

namespace shoal::modules {

namespace {

bool is_alignment(std::uint64_t alignment) { return alignment != 0 && (alignment & (alignment - 1)) == 0; }

void* allocate(void* /*state*/, std::uint64_t size, std::uint64_t alignment) {
  if (!is_alignment(alignment) || size > PTRDIFF_MAX || alignment > PTRDIFF_MAX) {
    return nullptr;
  }
  return ::operator new(static_cast<std::size_t>(std::max<std::uint64_t>(size, 1)),
                        static_cast<std::align_val_t>(alignment), std::nothrow);
}

void release(void* /*state*/, void* memory, std::uint64_t /*size*/, std::uint64_t alignment) {
  if (memory != nullptr) {
    ::operator delete(memory, static_cast<std::align_val_t>(alignment));
  }
}

}  // namespace

HostTable::HostTable(std::string module, std::string host_version, LogFunction log,
                     std::string data_directory, std::string cache_directory)
    : module_(std::move(module)),
      host_version_(std::move(host_version)),
      log_(std::move(log)),
      data_directory_(std::move(data_directory)),
      cache_directory_(std::move(cache_directory)),
      abi_{sizeof(shoal_host),
           SHOAL_ABI,
           this,
           host_version_.c_str(),
           {sizeof(shoal_allocator), 0, nullptr, &allocate, &release},
           &HostTable::abi_log,
           &HostTable::abi_register_metric,
           &HostTable::abi_update_metric,
           &HostTable::abi_set_not_ready,
           &HostTable::abi_set_ready,
           data_directory_.empty() ? nullptr : data_directory_.c_str(),
           cache_directory_.empty() ? nullptr : cache_directory_.c_str(),
           &HostTable::abi_publish_metrics} {}

void HostTable::log(shoal_log_level level, std::string_view text) const {
  if (!log_) {
    return;
  }
  try {
    log_(level, module_, text);
  } catch (...) {
    // A line that cannot be logged is dropped, because no exception may propagate into the calling module.
  }
}

void HostTable::abi_log(void* state, shoal_log_level level, shoal_bytes text) {
  const auto& self = *static_cast<const HostTable*>(state);
  const shoal_log_level known = std::clamp<shoal_log_level>(level, SHOAL_LOG_DEBUG, SHOAL_LOG_ERROR);
  if (known == SHOAL_LOG_ERROR && capture_error(self, to_view(text))) return;
  self.log(known, detail::utf8_prefix(to_view(text), log_bytes_max));
}

void HostTable::abi_set_not_ready(void* state, shoal_bytes reason) noexcept {
  auto& self = *static_cast<HostTable*>(state);
  self.readiness_.set_reason(to_view(reason));
  if (self.registration_open_ && !self.readiness_.is_declared()) self.readiness_.declare_not_ready();
}

void HostTable::abi_set_ready(void* state) { static_cast<HostTable*>(state)->readiness_.set_ready(); }

shoal_status HostTable::abi_register_metric(void* state, shoal_metric_kind kind, shoal_bytes name,
                                            shoal_bytes help, std::uint32_t* metric) {
  if (metric == nullptr) {
    return SHOAL_STATUS_INVALID_ARGUMENT;
  }
  try {
    return static_cast<HostTable*>(state)->register_metric(kind, to_view(name), to_view(help), *metric);
  } catch (const std::bad_alloc&) {
    return SHOAL_STATUS_OUT_OF_MEMORY;
  }
}

shoal_status HostTable::register_metric(shoal_metric_kind kind, std::string_view name, std::string_view help,
                                        std::uint32_t& metric) {
  if (!registration_open_) {
    return SHOAL_STATUS_WRONG_PHASE;
  }
  if (!detail::is_metric_name(name) || (kind != SHOAL_METRIC_COUNTER && kind != SHOAL_METRIC_GAUGE)) {
    return SHOAL_STATUS_INVALID_ARGUMENT;
  }
  const std::uint32_t count = metric_count_.load(std::memory_order_relaxed);
  for (std::uint32_t index = 0; index < count; ++index) {
    if (metrics_[index].name == name) {
      metric = index;
      return metrics_[index].kind == kind ? SHOAL_STATUS_OK : SHOAL_STATUS_INVALID_ARGUMENT;
    }
  }
  if (count == metrics_max) {
    return SHOAL_STATUS_TOO_LARGE;
  }
  metrics_[count].kind = kind;
  metrics_[count].name = name;
  metrics_[count].help = detail::utf8_prefix(help, help_bytes_max);
  metric_count_.store(count + 1, std::memory_order_release);
  metric = count;
  return SHOAL_STATUS_OK;
}

shoal_status HostTable::abi_update_metric(void* state, std::uint32_t metric, std::int64_t value) {
  auto& self = *static_cast<HostTable*>(state);
  if (metric >= self.metric_count_.load(std::memory_order_acquire)) {
    return SHOAL_STATUS_INVALID_ARGUMENT;
  }
  Metric& updated = self.metrics_[metric];
  if (updated.kind == SHOAL_METRIC_GAUGE) {
    updated.value.store(value, std::memory_order_relaxed);
    return SHOAL_STATUS_OK;
  }
  if (value < 0) {
    return SHOAL_STATUS_INVALID_ARGUMENT;
  }
  updated.value.fetch_add(value, std::memory_order_relaxed);
  return SHOAL_STATUS_OK;
}

shoal_status HostTable::abi_publish_metrics(void* state, shoal_bytes json) noexcept {
  if (json.size > published_bytes_max) return SHOAL_STATUS_TOO_LARGE;
  auto& self = *static_cast<HostTable*>(state);
  auto copy = std::make_shared<const std::string>(to_view(json));
  const std::lock_guard lock(self.published_mutex_);
  self.published_.swap(copy);
  return SHOAL_STATUS_OK;
}

std::shared_ptr<const std::string> HostTable::published_metrics() const {
  const std::lock_guard lock(published_mutex_);
  return published_;
}

std::vector<MetricValue> HostTable::metrics() const {
  const std::uint32_t count = metric_count_.load(std::memory_order_acquire);
  std::vector<MetricValue> values;
  values.reserve(count);
  for (std::uint32_t index = 0; index < count; ++index) {
    const Metric& metric = metrics_[index];
    values.push_back({metric.name, metric.help, metric.kind, metric.value.load(std::memory_order_relaxed)});
  }
  return values;
}

}  // namespace shoal::modules
