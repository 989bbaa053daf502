#pragma once
// ShownText holds a status text that one thread updates occasionally and any thread may read.

#include <mutex>
#include <string>
#include <utility>

namespace shoal::engine {

class ShownText {
 public:
  void show(std::string text) {
    const std::lock_guard lock(mutex_);
    text_ = std::move(text);
  }
  std::string text() const {
    const std::lock_guard lock(mutex_);
    return text_;
  }

 private:
  mutable std::mutex mutex_;
  std::string text_;
};

}  // namespace shoal::engine
