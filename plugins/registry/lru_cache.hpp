#pragma once
// A map that evicts the least recently used values when it exceeds its capacity. It always keeps the newest
// value, however large. `find` does not allocate. Not thread-safe.

#include <cstddef>
#include <list>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>

namespace shoal::registry {

template <class Value>
class LruCache {
 public:
  static constexpr std::size_t bytes_max = 32 * 1024 * 1024;
  // Added to the size of each value, which limits their number to 8,192.
  static constexpr std::size_t overhead_bytes = 4096;

  LruCache() = default;
  LruCache(const LruCache&) = delete;
  LruCache& operator=(const LruCache&) = delete;

  // The result of either function is valid until the next `put`.
  Value* find(std::string_view key) {
    const auto found = index_.find(key);
    if (found == index_.end()) return nullptr;
    items_.splice(items_.begin(), items_, found->second);
    return &found->second->value;
  }

  Value& put(std::string_view key, Value value, std::size_t bytes) {
    if (const auto found = index_.find(key); found != index_.end()) erase(found->second);
    items_.push_front({std::string(key), std::move(value), bytes + overhead_bytes});
    bytes_ += items_.front().bytes;
    index_.emplace(items_.front().key, items_.begin());
    while (bytes_ > bytes_max && items_.size() > 1) erase(std::prev(items_.end()));
    return items_.front().value;
  }

 private:
  struct Item {
    std::string key;
    Value value;
    std::size_t bytes;
  };
  using Position = typename std::list<Item>::iterator;

  void erase(Position item) {
    bytes_ -= item->bytes;
    index_.erase(item->key);
    items_.erase(item);
  }

  std::list<Item> items_;  // the most recently used first
  std::unordered_map<std::string_view, Position> index_;
  std::size_t bytes_ = 0;
};

}  // namespace shoal::registry
