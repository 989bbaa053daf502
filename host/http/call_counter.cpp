#include "host/http/call_counter.hpp"

namespace shoal::management {
namespace {

std::string_view type_in_target(std::string_view target) {
  for (const std::string_view prefix : {"/v1/call/", "/v1/entities/"}) {
    if (!target.starts_with(prefix)) continue;
    target.remove_prefix(prefix.size());
    return target.substr(0, target.find_first_of("/?"));
  }
  return {};
}

}  // namespace

void CallCounter::count(const Request& request, unsigned status) {
  if (!is_type_) return;
  std::string_view type = type_in_target(request.target);
  std::string_view token = request.caller ? std::string_view(request.caller->name) : std::string_view();
  if (increment({status, type, token})) return;
  if (!is_type_(type)) type = {};
  if (increment({status, type, token})) return;
  if (counts_.size() >= series_max) type = token = {};
  const std::lock_guard lock(mutex_);
  ++counts_[Labels(status, type, token)];
}

bool CallCounter::increment(const LabelViews& labels) {
  const auto found = counts_.find(labels);
  if (found == counts_.end()) return false;
  found->second.fetch_add(1, std::memory_order_relaxed);
  return true;
}

void CallCounter::add_to(std::map<Labels, std::uint64_t>& totals) const {
  const std::lock_guard lock(mutex_);
  for (const auto& [labels, total] : counts_) totals[labels] += total.load(std::memory_order_relaxed);
}

}  // namespace shoal::management
