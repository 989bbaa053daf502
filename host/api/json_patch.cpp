#include "host/api/json_patch.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "host/api/json_codec.hpp"
#include "host/api/json_text.hpp"

namespace shoal::management {
namespace {

constexpr std::size_t change_path_bytes_max = 256;

using MemberPairs = std::map<std::string, std::pair<std::string_view, std::string_view>>;

// A value that is not an object has no members.
Result<MemberPairs> pair_members(std::string_view first, std::string_view second) {
  SHOAL_TRY(of_first, split_object(first.starts_with('{') ? first : "{}"));
  SHOAL_TRY(of_second, split_object(second));
  MemberPairs pairs;
  for (const JsonMember& member : of_first) pairs[member.name].first = member.value;
  for (const JsonMember& member : of_second) pairs[member.name].second = member.value;
  return pairs;
}

Result<void> add_json_changes(std::string_view path, std::string_view before, std::string_view after,
                              std::vector<JsonChange>& changes) {
  if (before == after) return success();
  path = path.substr(0, change_path_bytes_max);
  if (after.starts_with('{') && (before.starts_with('{') || (before.empty() && path.empty()))) {
    SHOAL_TRY(pairs, pair_members(before, after));
    for (const auto& [name, values] : pairs)
      SHOAL_TRYV(add_json_changes(path.empty() ? name : fmt::format("{}.{}", path, name), values.first,
                                  values.second, changes));
    return success();
  }
  if (before.starts_with('[') && after.starts_with('[')) {
    std::vector<std::string_view> left = split_array(before);
    std::vector<std::string_view> right = split_array(after);
    const auto first = static_cast<std::size_t>(std::ranges::mismatch(left, right).in1 - left.begin());
    while (left.size() > first && right.size() > first && left.back() == right.back()) {
      left.pop_back();
      right.pop_back();
    }
    left.resize(std::max(left.size(), right.size()));
    right.resize(left.size());
    for (std::size_t index = first; index < left.size(); ++index)
      SHOAL_TRYV(add_json_changes(fmt::format("{}[{}]", path, index), left[index], right[index], changes));
    return success();
  }
  changes.push_back({std::string(path), std::string(before), std::string(after)});
  return success();
}

}  // namespace

Result<std::string> merge_patch(std::string_view target, std::string_view patch) {
  patch = trim_json(patch);
  if (!patch.starts_with('{')) return std::string(patch);
  SHOAL_TRY(pairs, pair_members(trim_json(target), patch));
  std::string merged = "{";
  for (const auto& [name, values] : pairs) {
    const auto [current, wanted] = values;
    if (wanted == "null") continue;
    SHOAL_TRY(value, wanted.empty() ? Result<std::string>(std::string(current))
                                    : merge_patch(current.empty() ? "null" : current, wanted));
    merged.append(merged.size() == 1 ? "" : ",").append(write_json(value_of(name))).append(":").append(value);
  }
  return merged + "}";
}

Result<std::vector<JsonChange>> json_changes(std::string_view before, std::string_view after) {
  std::vector<JsonChange> changes;
  SHOAL_TRYV(add_json_changes("", before.empty() ? before : trim_json(before),
                              after.empty() ? after : trim_json(after), changes));
  return changes;
}

}  // namespace shoal::management
