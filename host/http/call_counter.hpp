#pragma once
// CallCounter counts one thread's responses by entity type, token and status. Clients choose the path, so
// only the name of an existing type becomes a label. Beyond `series_max` combinations, a new one is counted
// by its status alone.

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>

#include "host/http/exchange.hpp"

namespace shoal::management {

class CallCounter {
 public:
  static constexpr std::size_t series_max = 2'000;
  using IsType = std::function<bool(std::string_view name)>;
  using Labels = std::tuple<unsigned, std::string, std::string>;  // status, type, token

  // Without `is_type`, nothing is counted.
  explicit CallCounter(IsType is_type) : is_type_(std::move(is_type)) {}

  // Only one thread may count. It allocates and locks only for a new combination.
  void count(const Request& request, unsigned status);
  // [any-thread]
  void add_to(std::map<Labels, std::uint64_t>& totals) const;

 private:
  using LabelViews = std::tuple<unsigned, std::string_view, std::string_view>;
  struct ByLabels {
    using is_transparent = void;
    bool operator()(const LabelViews& left, const LabelViews& right) const { return left < right; }
  };

  bool increment(const LabelViews& labels);

  const IsType is_type_;
  mutable std::mutex mutex_;  // held for insertions, and by other threads
  std::map<Labels, std::atomic<std::uint64_t>, ByLabels> counts_;
};

}  // namespace shoal::management
