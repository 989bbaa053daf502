#pragma once
// ActiveLimits holds how many entities of each type may be active on this host, as set by the application.
// The lanes poll the limits of their types. The class is thread-safe,
// and holds one mutex during a look-up.

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>

#include "host/config/type_settings.hpp"

namespace shoal::engine {

class ActiveLimits {
 public:
  // A value of 0 means no limit. `of` returns a Limit for any type name, even if the type is not open or
  // known.
  using Limit = std::shared_ptr<std::atomic<std::uint32_t>>;

  Limit of(std::string_view type) {
    const std::lock_guard lock(mutex_);
    const auto found = limits_.find(type);
    if (found != limits_.end()) return found->second;
    return limits_.emplace(type, std::make_shared<std::atomic<std::uint32_t>>(0)).first->second;
  }
  void set(std::string_view type, std::uint32_t active_max) {
    of(type)->store(active_max, std::memory_order_relaxed);
  }
  // A type without a table has no limit.
  void follow(const config::Config& config) {
    for (const config::EntityType& type : config.types) of(type.name);
    const std::lock_guard lock(mutex_);
    for (const auto& [type, limit] : limits_)
      limit->store(settings_of(config, type).active_entities_max.value_or(0), std::memory_order_relaxed);
  }

 private:
  std::mutex mutex_;
  std::map<std::string, Limit, std::less<>> limits_;
};

}  // namespace shoal::engine
