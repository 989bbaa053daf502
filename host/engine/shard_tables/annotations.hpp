#pragma once
// Annotations holds the facts about a durable shard that no turn has produced, and that must outlast its
// owner, such as the entities that an operator has parked. journal/FORMAT.md lists them. Whoever sets a kind
// bounds its number. [lane]

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "journal/record.hpp"

namespace shoal::engine {

class Annotations {
 public:
  using Kind = journal::AnnotationKind;
  using Values = std::map<std::string, std::uint64_t, std::less<>>;  // by name

  const Values& of(Kind kind) const { return values_[kind]; }
  // Returns 0 if there is no such annotation.
  std::uint64_t value(Kind kind, std::string_view name = {}) const {
    const auto found = of(kind).find(name);
    return found == of(kind).end() ? 0 : found->second;
  }

  // Makes a change that has yet to be logged.
  void set(const journal::Annotation& next) {
    if (value(next.kind, next.name) == next.value) return;
    replay(next);
    unlogged_.emplace(next.kind, next.name);
  }
  void replay(const journal::Annotation& record) {
    if (record.value == 0) {
      values_[record.kind].erase(std::string(record.name));
    } else {
      values_[record.kind][std::string(record.name)] = record.value;
    }
  }

  bool has_unlogged() const { return !unlogged_.empty(); }
  // Each of these calls `visit(const journal::Annotation&)`.
  template <class Visit>
  void take_unlogged(const Visit& visit) {
    for (const auto& [kind, name] : std::exchange(unlogged_, {}))
      visit(journal::Annotation{kind, name, value(kind, name)});
  }
  template <class Visit>
  void for_each(const Visit& visit) const {
    for (const auto& [kind, values] : values_) {
      for (const auto& [name, number] : values) visit(journal::Annotation{kind, name, number});
    }
  }

 private:
  mutable std::map<Kind, Values> values_;
  std::set<std::pair<Kind, std::string>> unlogged_;
};

}  // namespace shoal::engine
