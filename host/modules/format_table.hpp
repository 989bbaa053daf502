#pragma once
// FormatTable has the formats that a host uses now. The control thread changes it when a module is loaded,
// replaced or unloaded, and the users of a format look it up again when `version` has changed. [any-thread]

#include <atomic>
#include <cstdint>
#include <memory>
#include <mutex>
#include <string_view>

#include "host/modules/format.hpp"

namespace shoal::modules {

class FormatTable {
 public:
  // Replaces all formats.
  void set(Formats formats) {
    const std::lock_guard lock(mutex_);
    formats_.swap(formats);
    ++version_;
  }

  // Returns null if no loaded module has the format.
  std::shared_ptr<const Format> find(std::string_view name) const {
    const std::lock_guard lock(mutex_);
    for (const auto& format : formats_) {
      if (format->name == name) return format;
    }
    return nullptr;
  }

  // Takes no lock. It is 0 until the first `set`.
  std::uint64_t version() const { return version_; }

 private:
  mutable std::mutex mutex_;
  Formats formats_;
  std::atomic<std::uint64_t> version_{0};
};

}  // namespace shoal::modules
