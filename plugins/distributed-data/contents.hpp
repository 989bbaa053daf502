#pragma once
// The contents of a key, and the deltas that change them. A set, a register and a map are all maps from names
// to versions: a set has no values, and a register has only the empty name.
//
// A write replaces the versions that its host has seen, and concurrent versions are kept side by side. So
// concurrent deltas commute, and the clock only chooses among concurrent versions. A host sees another's
// version only after it has been merged, so a removal never overtakes its addition, and needs no tombstone.

#include <cstdint>
#include <map>
#include <optional>
#include <stdexcept>
#include <string>

#include "shoal/distributed_data.hpp"

namespace shoal::distributed_data {

using WriterId = std::uint64_t;  // random, for each incarnation of a host's worker

constexpr Kind kind_of(Operation operation) {
  if (operation == Operation::increment) return Kind::counter;
  if (operation == Operation::assign) return Kind::register_;
  return operation == Operation::add || operation == Operation::remove ? Kind::set : Kind::map;
}

// Wraps around, because a sum that saturates would depend on the order of its terms.
constexpr std::int64_t wrapping_sum(std::int64_t first, std::int64_t second) {
  return static_cast<std::int64_t>(static_cast<std::uint64_t>(first) + static_cast<std::uint64_t>(second));
}

struct Version {
  std::uint64_t sequence = 0;  // of the writer's update
  std::int64_t time_us = 0;
  Any value{};
  SHOAL_FIELDS(Version, sequence, time_us, value)
};

using Versions = std::map<WriterId, Version>;

struct Edit {
  std::map<WriterId, std::uint64_t> seen{};  // the sequence numbers of the versions that it replaces
  std::optional<Version> version{};          // none for a removal
  SHOAL_FIELDS(Edit, seen, version)

  void apply(WriterId author, Versions& versions) const {
    for (const auto& [writer, sequence] : seen) {
      const auto found = versions.find(writer);
      if (found != versions.end() && found->second.sequence <= sequence) versions.erase(found);
    }
    if (version) versions[author] = *version;
  }
};

// Consecutive updates of one key by one writer.
struct Delta {
  WriterId writer = 0;
  std::uint64_t sequence = 0;  // of the last update
  Kind kind = Kind::none;
  std::int64_t amount = 0;
  std::map<std::string, Edit> edits{};
  SHOAL_FIELDS(Delta, writer, sequence, kind, amount, edits)

  bool empty() const { return amount == 0 && edits.empty(); }
};

struct Contents {
  Kind kind = Kind::none;
  std::int64_t count = 0;
  std::map<std::string, Versions> entries{};  // none is empty
  SHOAL_FIELDS(Contents, kind, count, entries)

  // For an operator's edits.
  void validate() const {
    for (const auto& [name, versions] : entries) {
      if (versions.empty()) throw std::invalid_argument("contents.entries has a name without a version");
    }
  }

  bool accepts(Kind other) const { return kind == Kind::none || kind == other; }

  // Ignores a delta of another kind.
  // Requires: the delta has not been merged yet, and the versions that it has seen have been.
  void merge(const Delta& delta) {
    if (delta.empty() || !accepts(delta.kind)) return;
    kind = delta.kind;
    count = wrapping_sum(count, delta.amount);
    for (const auto& [name, edit] : delta.edits) {
      Versions& versions = entries[name];
      edit.apply(delta.writer, versions);
      if (versions.empty()) entries.erase(name);
    }
  }
};

}  // namespace shoal::distributed_data
