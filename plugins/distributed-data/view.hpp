#pragma once
// A View is the contents of a key with some deltas merged. It copies nothing, and applies the
// deltas to an entry when that is read.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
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

struct Sizes {
  std::size_t stored_bytes = 0;  // with the versions
  std::size_t value_bytes = 0;   // as in a reply

  // Adds an entry, or with a `sign` of -1, subtracts it.
  void add(const std::string& name, const Versions& versions, std::ptrdiff_t sign = 1) {
    if (versions.empty()) return;
    std::size_t bytes = json_bytes(name) + 1;
    for (const auto& [writer, version] : versions) bytes += json_bytes(version);
    value_bytes += sign * bytes;
    stored_bytes += sign * (bytes + versions.size() * version_overhead_bytes);
  }
};

class View {
 public:
  // `base` and the merged deltas must outlive this object.
  explicit View(const Contents& base) : base_(&base), head_{base.kind, base.count} {}

  Kind kind() const { return head_.kind; }
  std::int64_t count() const { return head_.count; }
  // The result is empty if there is no such entry.
  Versions find(const std::string& name) const {
    const auto found = base_->entries.find(name);
    Versions versions = found == base_->entries.end() ? Versions{} : found->second;
    for (const Delta* delta : deltas_) {
      const auto edit = delta->edits.find(name);
      if (edit != delta->edits.end()) edit->second.apply(delta->writer, versions);
    }
    return versions;
  }

  // See Contents::merge.
  void merge(const Delta& delta) {
    if (delta.empty() || !head_.accepts(delta.kind)) return;
    head_ = {delta.kind, wrapping_sum(count(), delta.amount)};
    if (!delta.edits.empty()) deltas_.push_back(&delta);
  }

  // Visits every entry.
  Sizes sizes() const {
    Sizes sum;
    for_each([&sum](const std::string& name, const Versions& versions) { sum.add(name, versions); });
    return sum;
  }

  // Returns why the delta must not be merged, if so. A delta that frees space is never too large. Otherwise
  // updates `sizes`, which must be this view's.
  std::optional<std::string> refusal_of(const Delta& delta, const Sizes& limits, Sizes& sizes) const {
    if (!head_.accepts(delta.kind))
      return "its kind is " + encode(json, kind()) + ", not " + encode(json, delta.kind) +
             "; use another key";
    Sizes after = sizes;
    for (const auto& [name, edit] : delta.edits) {
      Versions versions = find(name);
      after.add(name, versions, -1);
      edit.apply(delta.writer, versions);
      after.add(name, versions);
    }
    const bool grows = after.stored_bytes > sizes.stored_bytes;
    if (grows && after.value_bytes > limits.value_bytes)
      return "its value would exceed " + kib_text(limits.value_bytes) +
             "; divide the data among several keys";
    if (grows && after.stored_bytes > limits.stored_bytes)
      return "it would exceed " + kib_text(limits.stored_bytes) +
             "; divide the data among several keys, or raise types.distributed-data.config.key_kib_max";
    sizes = after;
    return std::nullopt;
  }

  Any value() const {
    if (kind() == Kind::counter) return Any::of(count());
    if (kind() == Kind::set) {
      std::vector<std::string_view> elements;
      for_each([&](const std::string& name, const Versions&) { elements.push_back(name); });
      return Any::of(elements);
    }
    std::map<std::string, Any> values;
    for_each([&](const std::string& name, const Versions& versions) {
      // A tie goes to the first, which is the lowest writer.
      values[name] = std::ranges::max_element(versions, {}, time_of)->second.value;
    });
    return kind() == Kind::map ? Any::of(values) : values[""];
  }

 private:
  static std::int64_t time_of(const Versions::value_type& version) { return version.second.time_us; }
  static std::string kib_text(std::size_t bytes) { return std::to_string(bytes / 1024) + " KiB"; }

  // Visits the entries in the order of their names, which live as long as the base and the deltas.
  template <class Visit>
  void for_each(const Visit& visit) const {
    std::vector<std::pair<const Delta*, std::map<std::string, Edit>::const_iterator>> cursors;
    cursors.reserve(deltas_.size());
    for (const Delta* delta : deltas_) cursors.emplace_back(delta, delta->edits.begin());
    for (auto entry = base_->entries.begin(), end = base_->entries.end();;) {
      const std::string* name = nullptr;  // the next one that a delta edits
      for (const auto& [delta, edit] : cursors) {
        if (edit != delta->edits.end() && (name == nullptr || edit->first < *name)) name = &edit->first;
      }
      for (; entry != end && (name == nullptr || entry->first < *name); ++entry)
        visit(entry->first, entry->second);
      if (name == nullptr) return;
      Versions versions = entry != end && entry->first == *name ? (entry++)->second : Versions{};
      for (auto& [delta, edit] : cursors) {
        if (edit != delta->edits.end() && edit->first == *name)
          (edit++)->second.apply(delta->writer, versions);
      }
      if (!versions.empty()) visit(*name, versions);
    }
  }

  const Contents* base_;
  Contents head_;  // without entries
  std::vector<const Delta*> deltas_;
};

}  // namespace shoal::distributed_data
