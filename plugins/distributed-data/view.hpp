#pragma once
// A View is the contents of a key with some deltas merged. It copies only the entries that they change.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "contents.hpp"

namespace shoal::distributed_data {

// Upper bounds of sizes as JSON.
inline std::size_t json_bytes(std::string_view text) {
  const auto is_escaped = [](char byte) {
    return static_cast<unsigned char>(byte) < ' ' || byte == '"' || byte == '\\';
  };
  return 2 + text.size() + 5 * static_cast<std::size_t>(std::ranges::count_if(text, is_escaped));
}
inline std::size_t json_bytes(const Version& version) {
  return version.value.is_null() ? 0 : encode(json, version.value).size();
}
inline constexpr std::size_t version_overhead_bytes = 108;  // with its writer

struct Limits {
  std::size_t stored_bytes = 0;  // with the versions
  std::size_t value_bytes = 0;   // as in a reply
};

class View {
 public:
  // `base` must outlive this object.
  explicit View(const Contents& base) : base_(&base), changed_{base.kind, base.count} {}

  Kind kind() const { return changed_.kind; }
  std::int64_t count() const { return changed_.count; }
  // Returns null if there is no such entry.
  const Contents::Versions* find(const std::string& name) const {
    const auto& entries = (touched_.contains(name) ? changed_ : *base_).entries;
    const auto found = entries.find(name);
    return found == entries.end() ? nullptr : &found->second;
  }

  // See Contents::merge.
  void merge(const Delta& delta) {
    for (const auto& [name, edit] : delta.edits) {
      const auto found = base_->entries.find(name);
      if (touched_.insert(name).second && found != base_->entries.end()) changed_.entries.insert(*found);
    }
    changed_.merge(delta);
  }

  // Returns why the delta must not be merged, if so. A delta that frees space is never too large.
  std::optional<std::string> refusal_of(const Delta& delta, const Limits& limits) const {
    if (!changed_.accepts(delta.kind))
      return "its kind is " + encode(json, kind()) + ", not " + encode(json, delta.kind) +
             "; use another key";
    if (delta.edits.empty()) return std::nullopt;
    View merged = *this;
    merged.merge(delta);
    const Limits after = merged.sizes();
    if (after.stored_bytes <= limits.stored_bytes && after.value_bytes <= limits.value_bytes)
      return std::nullopt;
    if (after.stored_bytes <= sizes().stored_bytes) return std::nullopt;
    if (after.value_bytes > limits.value_bytes)
      return "its value would exceed " + kib_text(limits.value_bytes) +
             "; divide the data among several keys";
    return "it would exceed " + kib_text(limits.stored_bytes) +
           "; divide the data among several keys, or raise types.distributed-data.config.key_kib_max";
  }

  Any value() const {
    if (kind() == Kind::counter) return Any::of(count());
    if (kind() == Kind::set) {
      std::vector<std::string> elements;
      for_each([&](const std::string& name, const Contents::Versions&) { elements.push_back(name); });
      return Any::of(elements);
    }
    std::map<std::string, Any> values;
    for_each([&](const std::string& name, const Contents::Versions& versions) {
      // A tie goes to the first, which is the lowest writer.
      values[name] = std::ranges::max_element(versions, {}, time_of)->second.value;
    });
    return kind() == Kind::map ? Any::of(values) : values[""];
  }

 private:
  static std::int64_t time_of(const Contents::Versions::value_type& version) {
    return version.second.time_us;
  }
  static std::string kib_text(std::size_t bytes) { return std::to_string(bytes / 1024) + " KiB"; }

  // Visits the entries in the order of their names.
  template <class Visit>
  void for_each(const Visit& visit) const {
    auto touched = touched_.begin();
    const auto visit_touched = [&] {
      if (const Contents::Versions* versions = find(*touched)) visit(*touched, *versions);
      ++touched;
    };
    for (const auto& [name, versions] : base_->entries) {
      while (touched != touched_.end() && *touched < name) visit_touched();
      if (touched == touched_.end() || *touched != name) visit(name, versions);
    }
    while (touched != touched_.end()) visit_touched();
  }

  Limits sizes() const {
    Limits sum;
    for_each([&sum](const std::string& name, const Contents::Versions& versions) {
      std::size_t bytes = json_bytes(name) + 1;
      for (const auto& [writer, version] : versions) bytes += json_bytes(version);
      sum.value_bytes += bytes;
      sum.stored_bytes += bytes + versions.size() * version_overhead_bytes;
    });
    return sum;
  }

  const Contents* base_;
  Contents changed_;  // has the entries of `touched_`, unless they are removed
  std::set<std::string> touched_;
};

}  // namespace shoal::distributed_data
