#include "host/modules/host_table.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <new>
#include <utility>

#include <nlohmann/json.hpp>

#include "host/modules/logged_error.hpp"
#include "shoal/base/bytes.hpp"
#include "shoal/detail/metric_table.hpp"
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

using shoal::detail::MetricTable;

void add_samples(const MetricTable::Definition& metric, const MetricTable::Reading& reading,
                 nlohmann::json& samples) {
  nlohmann::json labels = nlohmann::json::object();
  for (std::size_t index = 0; index < reading.labels.size(); ++index)
    labels[metric.labels[index]] = reading.labels[index];
  if (reading.labels.size() < metric.labels.size()) labels["overflow"] = "true";
  const auto add = [&](const char* suffix, const nlohmann::json& with, auto value) {
    samples.push_back(nlohmann::json::array({suffix, with, fmt::format("{}", value)}));
  };
  if (metric.kind != SHOAL_METRIC_HISTOGRAM) return add("", labels, reading.values.back());
  nlohmann::json bucket = labels;
  for (std::size_t index = 0; index < reading.values.size(); ++index) {
    bucket["le"] = index < metric.bounds.size() ? fmt::format("{}", metric.bounds[index]) : "+Inf";
    add("_bucket", bucket, reading.values[index]);
  }
  add("_sum", labels, reading.sum);
  add("_count", labels, reading.values.back());
}

std::string families_of(const MetricTable& table) {
  static constexpr std::array kinds{"counter", "gauge", "histogram"};
  nlohmann::json families = nlohmann::json::array();
  for (std::uint32_t number = 0; number < table.count(); ++number) {
    const MetricTable::Definition& metric = table.definition(number);
    if (metric.is_plain()) continue;
    nlohmann::json samples = nlohmann::json::array();
    for (const MetricTable::Reading& reading : table.read(number)) add_samples(metric, reading, samples);
    families.push_back(nlohmann::json::array(
        {metric.name, kinds.at(metric.kind - SHOAL_METRIC_COUNTER), metric.help, std::move(samples)}));
  }
  return families.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

}  // namespace

HostTable::HostTable(std::string module, std::string host_version, LogFunction log,
                     std::string data_directory, std::string cache_directory)
    : module_(std::move(module)),
      host_version_(std::move(host_version)),
      log_(std::move(log)),
      data_directory_(std::move(data_directory)),
      cache_directory_(std::move(cache_directory)),
      metrics_(std::make_shared<MetricTable>()) {
  abi_.size = sizeof(shoal_host);
  abi_.abi = SHOAL_ABI;
  abi_.state = this;
  abi_.version = host_version_.c_str();
  abi_.allocator = {sizeof(shoal_allocator), 0, nullptr, &allocate, &release};
  abi_.log = &abi_log;
  abi_.set_not_ready = &abi_set_not_ready;
  abi_.set_ready = &abi_set_ready;
  abi_.data_directory = data_directory_.empty() ? nullptr : data_directory_.c_str();
  abi_.cache_directory = cache_directory_.empty() ? nullptr : cache_directory_.c_str();
  abi_.publish_metrics = &abi_publish_metrics;
  MetricTable::bind<&metrics_of>(abi_);
}

MetricTable& HostTable::metrics_of(void* state) { return *static_cast<HostTable*>(state)->metrics_; }

void HostTable::close_registration() { metrics_->close_registration(); }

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
  if (self.metrics_->is_open() && !self.readiness_.is_declared()) self.readiness_.declare_not_ready();
}

void HostTable::abi_set_ready(void* state) { static_cast<HostTable*>(state)->readiness_.set_ready(); }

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
  std::vector<MetricValue> values;
  for (std::uint32_t number = 0; number < metrics_->count(); ++number) {
    const MetricTable::Definition& metric = metrics_->definition(number);
    if (metric.is_plain())
      values.push_back(
          {metric.name, metric.help, metric.kind, metrics_->read(number).front().values.front()});
  }
  return values;
}

std::function<std::string()> HostTable::metric_families() const {
  return [table = metrics_] { return families_of(*table); };
}

std::vector<std::string> HostTable::overflowed_metrics() const {
  std::vector<std::string> names;
  for (std::uint32_t number = 0; number < metrics_->count(); ++number) {
    if (metrics_->has_overflowed(number)) names.push_back(metrics_->definition(number).name);
  }
  return names;
}

}  // namespace shoal::modules
