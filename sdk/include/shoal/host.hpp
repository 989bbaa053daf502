#pragma once
// Host gives a module access to the log, metrics and memory of the process that loaded it. Config gives it
// access to its section of the host's configuration file.

#include <charconv>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <new>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "shoal/abi/module.h"
#include "shoal/codec.hpp"
#include "shoal/detail/abi_bytes.hpp"
#include "shoal/detail/json_cursor.hpp"
#include "shoal/errors.hpp"
#include "shoal/metrics.hpp"

namespace shoal {

enum class LogLevel : shoal_log_level {
  debug = SHOAL_LOG_DEBUG,
  info = SHOAL_LOG_INFO,
  warning = SHOAL_LOG_WARNING,
  error = SHOAL_LOG_ERROR,
};

// The host that loaded this module. Valid while the module is loaded.
class Host {
 public:
  // Requires: `abi` outlives this object.
  explicit Host(const shoal_host* abi) : abi_(abi) {}

  std::string_view version() const { return abi_->version; }

  // Writes a line to the host's log, truncated to 4,096 bytes. [any-thread]
  void log(LogLevel level, std::string_view text) const {
    abi_->log(abi_->state, static_cast<shoal_log_level>(level), detail::to_abi(text));
  }

  // Registers a metric. The name must match `[a-z][a-z0-9_]{0,63}`, and a module can have up to 64 metrics.
  // Allowed only in `configure` and in the constructor of the shared object. Throws EffectError. [control]
  Counter counter(std::string_view name, std::string_view help) const {
    return Counter(metric(SHOAL_METRIC_COUNTER, name, help, {}, {}));
  }
  Gauge gauge(std::string_view name, std::string_view help) const {
    return Gauge(metric(SHOAL_METRIC_GAUGE, name, help, {}, {}));
  }
  // `bounds` are the inclusive upper bounds of 1 to 64 buckets, in ascending order. +Inf is implied.
  Histogram histogram(std::string_view name, std::string_view help, const std::vector<double>& bounds) const {
    return Histogram(metric(SHOAL_METRIC_HISTOGRAM, name, help, {}, bounds));
  }

  // The same with up to 8 labels, such as {"country", "outcome"}, which are named like metrics.
  template <std::size_t count>
  Labelled<Counter, count> counter(std::string_view name, std::string_view help,
                                   const std::string_view (&labels)[count]) const {
    return Labelled<Counter, count>(metric(SHOAL_METRIC_COUNTER, name, help, labels, {}));
  }
  template <std::size_t count>
  Labelled<Gauge, count> gauge(std::string_view name, std::string_view help,
                               const std::string_view (&labels)[count]) const {
    return Labelled<Gauge, count>(metric(SHOAL_METRIC_GAUGE, name, help, labels, {}));
  }
  template <std::size_t count>
  Labelled<Histogram, count> histogram(std::string_view name, std::string_view help,
                                       const std::vector<double>& bounds,
                                       const std::string_view (&labels)[count]) const {
    return Labelled<Histogram, count>(metric(SHOAL_METRIC_HISTOGRAM, name, help, labels, bounds));
  }

  // Call this in the constructor of the shared object, or in `configure`, if the module needs time to get
  // ready, for example to load a model. The input of its types then waits until `set_ready`, and a version
  // that it replaces keeps serving. Only its replicated types and local workers run meanwhile. A later call
  // updates the reason, and is ignored if the module is ready. `shoal why` shows the first 512 bytes of the
  // reason. [any-thread]
  void set_not_ready(std::string_view reason) const {
    abi_->set_not_ready(abi_->state, detail::to_abi(reason));
  }
  // Declares that the module is ready on this host, which it then remains. [any-thread]
  void set_ready() const { abi_->set_ready(abi_->state); }

  // Returns the absolute path of a file that DATA in shoal_add_module() has put into the module's bundle,
  // such as "model.json". The file is read-only, and exists while the module is loaded. Throws ConfigError if
  // the module was not loaded from a bundle. [any-thread]
  std::string data_path(std::string_view name) const {
    if (abi_->data_directory != nullptr) return std::string(abi_->data_directory) + '/' + std::string(name);
    throw ConfigError(
        "the data file '" + std::string(name) +
        "' needs a bundle: load the .shoal file that shoal_add_module() builds with BUNDLE DATA");
  }

  // Returns the absolute path of a directory for what the module can fetch or compute again, which outlasts a
  // restart. The module has to create it and to bound its size. The result is empty in a test and in a plan.
  // [any-thread]
  std::string_view cache_directory() const {
    return abi_->cache_directory != nullptr ? abi_->cache_directory : "";
  }

  // The host's allocator, which accounts its allocations to this module. [any-thread]
  const shoal_allocator& allocator() const { return abi_->allocator; }

 private:
  detail::MetricHandle metric(shoal_metric_kind kind, std::string_view name, std::string_view help,
                              std::span<const std::string_view> labels,
                              std::span<const double> bounds) const {
    std::vector<shoal_bytes> names;
    for (const std::string_view label : labels) names.push_back(detail::to_abi(label));
    detail::MetricHandle handle{abi_};
    const shoal_status status =
        abi_->register_family(abi_->state, kind, detail::to_abi(name), detail::to_abi(help), names.data(),
                              names.size(), bounds.data(), bounds.size(), &handle.number);
    if (status == SHOAL_STATUS_OK) return handle;
    const char* rules =
        status == SHOAL_STATUS_INVALID_ARGUMENT
            ? " (names must be distinct and match [a-z][a-z0-9_]*, the labels le and overflow "
              "are reserved, and bounds must be finite and ascending)"
        : status == SHOAL_STATUS_TOO_LARGE
            ? " (a module can have 64 metrics, each with 8 labels and 64 bounds)"
            : "";
    throw EffectError(static_cast<Status>(status), "metric '" + std::string(name) + "'" + rules);
  }

  const shoal_host* abi_;
};

// Adapts the host's allocator for standard containers.
template <class T>
class HostAllocator {
 public:
  using value_type = T;

  explicit HostAllocator(const Host& host) : abi_(&host.allocator()) {}
  template <class U>
  HostAllocator(const HostAllocator<U>& other) : abi_(other.abi_) {}

  T* allocate(std::size_t count) {
    if (count > SIZE_MAX / sizeof(T)) throw std::bad_array_new_length();
    void* memory = abi_->allocate(abi_->state, count * sizeof(T), alignof(T));
    if (memory == nullptr) throw std::bad_alloc();
    return static_cast<T*>(memory);
  }
  void deallocate(T* memory, std::size_t count) noexcept {
    abi_->release(abi_->state, memory, count * sizeof(T), alignof(T));
  }

  template <class U>
  bool operator==(const HostAllocator<U>& other) const {
    return abi_ == other.abi_;
  }

 private:
  template <class U>
  friend class HostAllocator;
  const shoal_allocator* abi_;
};

// The `config` table of a module or an entity type, or a strategy's settings. Valid only during the call that
// receives it.
class Config {
 public:
  // Requires: both arguments outlive this object.
  Config(const shoal_config& abi, const Host& host) : abi_(abi), host_(host) {}

  const Host& host() const { return host_; }

  // The whole table as one JSON object.
  std::string_view json() const { return detail::to_view(abi_.json); }

  // Decodes the whole table into a struct with SHOAL_FIELDS. Pass shoal::json (shoal/json.hpp) as the codec.
  // Throws DecodeError, also for unknown keys, so that typos are detected.
  template <class T>
  T as(const Codec& codec) const {
    return decode<T>(codec, json(), UnknownFields::refuse);
  }

  // Returns the value at a dotted path such as "alerts.minutes", or std::nullopt if there is none. T is
  // std::string, bool, an integer, double, or a std::vector of any of these. Throws ConfigError if the value
  // has another type or is out of range.
  template <class T>
  std::optional<T> get(std::string_view path) const {
    shoal_value value{};
    value.size = sizeof(value);
    const shoal_status status = abi_.get(abi_.state, detail::to_abi(path), &value);
    if (status == SHOAL_STATUS_NOT_FOUND) return std::nullopt;
    if (status != SHOAL_STATUS_OK) throw ConfigError(named(path) + std::string(to_string(Status{status})));
    return convert<T>(path, value);
  }

 private:
  template <class T>
  static T convert(std::string_view path, const shoal_value& value) {
    if constexpr (std::same_as<T, bool>) {
      if (value.kind == SHOAL_VALUE_BOOLEAN) return value.integer != 0;
      throw ConfigError(named(path) + "must be true or false");
    } else if constexpr (std::integral<T>) {
      if (value.kind != SHOAL_VALUE_INTEGER) throw ConfigError(named(path) + "must be an integer");
      if (!std::in_range<T>(value.integer)) throw ConfigError(named(path) + "is out of range");
      return static_cast<T>(value.integer);
    } else if constexpr (std::same_as<T, double>) {
      if (value.kind == SHOAL_VALUE_INTEGER || value.kind == SHOAL_VALUE_FLOAT) return value.real;
      throw ConfigError(named(path) + "must be a number");
    } else if constexpr (detail::List<T> || std::same_as<T, std::vector<bool>>) {
      const std::string_view text = detail::to_view(value.string);
      if (value.kind != SHOAL_VALUE_OTHER || !text.starts_with('['))
        throw ConfigError(named(path) + "must be an array");
      T elements;
      detail::JsonCursor in(text);
      in.array(text.size(), [&](std::size_t index) {
        std::string storage;
        elements.push_back(convert<typename T::value_type>(
            std::string(path) + '[' + std::to_string(index) + ']', parse_element(in.value(), storage)));
      });
      return elements;
    } else {
      static_assert(std::same_as<T, std::string>,
                    "Config::get supports std::string, bool, integers, double, and std::vector of these");
      if (value.kind == SHOAL_VALUE_STRING) return std::string(detail::to_view(value.string));
      throw ConfigError(named(path) + "must be a string");
    }
  }

  // Classifies an array element as the host classifies other values. The result may point into `storage`.
  static shoal_value parse_element(std::string_view text, std::string& storage) {
    shoal_value value{sizeof(shoal_value), SHOAL_VALUE_OTHER, detail::to_abi(text), 0, 0};
    if (text.starts_with('"')) {
      storage = detail::JsonCursor(text).string();
      value.kind = SHOAL_VALUE_STRING;
      value.string = detail::to_abi(storage);
    } else if (text == "true" || text == "false") {
      value.kind = SHOAL_VALUE_BOOLEAN;
      value.integer = text == "true" ? 1 : 0;
    } else if (detail::JsonGrammar(text.data() + text.size()).number(text.data()) != nullptr) {
      const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value.integer);
      const bool is_integer = error == std::errc{} && end == text.data() + text.size();
      value.kind = is_integer ? SHOAL_VALUE_INTEGER : SHOAL_VALUE_FLOAT;
      value.real = std::strtod(std::string(text).c_str(), nullptr);  // libc++ has no from_chars for double
    }
    return value;
  }

  static std::string named(std::string_view path) { return "config key '" + std::string(path) + "' "; }

  const shoal_config& abi_;
  const Host& host_;
};

}  // namespace shoal
