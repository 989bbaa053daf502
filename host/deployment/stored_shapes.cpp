#include "host/deployment/stored_shapes.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <set>
#include <utility>

#include "shoal/json.hpp"

namespace shoal::deployment {

namespace {

// An entity whose state fails to load stays on its old version, so only silent changes matter for states.
enum class Scope : std::uint8_t { all, silent };

// Compares the shapes of one collection or state. Each function returns the first problem, or an empty
// string.
class ShapeComparison {
 public:
  ShapeComparison(const StoredShapes& before, const StoredShapes& after, Scope scope)
      : before_(before), after_(after), is_strict_(scope == Scope::all) {}

  // Unlike in a value, an enumerator is stored as its number, and only an integer may change its type.
  std::string of_keys(const std::vector<std::uint32_t>& from, const std::vector<std::uint32_t>& to) const {
    const auto finds = [this](std::uint32_t old_index, std::uint32_t new_index) {
      const Shape& stored = before_.shapes[old_index];
      const Shape& read = after_.shapes[new_index];
      return stored.kind == read.kind && keeps_range(stored, read) && changed_meaning(stored, read).empty();
    };
    return std::ranges::equal(from, to, finds) ? "" : "its key has another type";
  }

  std::string of_values(std::uint32_t from, std::uint32_t to, const std::string& path, int depth = 0) {
    // No value nests that deeply, and no real module has that many pairs of shapes.
    if (depth > 128 || seen_.size() > 100'000 || !seen_.emplace(from, to).second) return "";
    const Shape& stored = before_.shapes[from];
    const Shape& read = after_.shapes[to];
    if (read.kind == "any") return "";
    if (read.kind == "optional" && stored.kind != "optional" && read.element)
      return of_values(from, *read.element, path, depth + 1);
    if (!reads_kind(stored, read))
      return is_strict_ ? fmt::format("{} changes from {} to {}", path, stored.kind, read.kind) : "";
    if (!keeps_range(stored, read) && is_strict_) return path + " has a smaller range or another length";
    if (stored.kind != "enum") {
      if (const std::string change = changed_meaning(stored, read); !change.empty()) return path + change;
    }
    for (const auto part : {&Shape::key, &Shape::element}) {
      if (!(stored.*part) || !(read.*part)) continue;
      std::string problem = of_values(*(stored.*part), *(read.*part), path, depth + 1);
      if (!problem.empty()) return problem;
    }
    return stored.kind == read.kind && stored.kind != "integer" ? of_members(stored, read, path, depth) : "";
  }

 private:
  using Shape = StoredShapes::Shape;
  using Member = StoredShapes::Member;

  static const Member* member_named(const Shape& shape, const std::string& name) {
    const auto found = std::ranges::find(shape.members, name, &Member::name);
    return found == shape.members.end() ? nullptr : &*found;
  }

  static bool reads_kind(const Shape& stored, const Shape& read) {
    constexpr std::pair<std::string_view, std::string_view> widenings[] = {
        {"integer", "double"}, {"float", "double"}, {"enum", "string"}, {"array", "list"}};
    return stored.kind == read.kind ||
           std::ranges::count(widenings,
                              std::pair<std::string_view, std::string_view>(stored.kind, read.kind)) > 0;
  }

  // Says how a stored number would come to mean something else, as a predicate.
  static std::string changed_meaning(const Shape& stored, const Shape& read) {
    if (stored.unit && read.unit && stored.unit != read.unit) return " has another unit";
    for (const Member& member : stored.members) {
      const Member* same = member_named(read, member.name);
      if (same != nullptr && same->number != member.number)
        return fmt::format(" has another number for '{}'", member.name);
    }
    return "";
  }

  static bool keeps_range(const Shape& stored, const Shape& read) {
    if (read.kind == "array") return stored.max == read.max;
    if (read.kind == "tuple") return stored.members.size() == read.members.size();
    return read.kind != "integer" || (read.min <= stored.min && read.max >= stored.max);
  }

  // A field that is merely missing would be preserved, but a renamed one would then start from its default.
  std::string of_members(const Shape& stored, const Shape& read, const std::string& path, int depth) {
    const bool is_tuple = stored.kind == "tuple";
    if (is_tuple && stored.members.size() != read.members.size()) return "";
    const bool may_be_renamed =
        stored.kind == "object" && std::ranges::any_of(read.members, [&](const Member& member) {
          return !member.required && member_named(stored, member.name) == nullptr;
        });
    for (std::size_t index = 0; index < stored.members.size(); ++index) {
      const Member& member = stored.members[index];
      const Member* same = is_tuple ? &read.members[index] : member_named(read, member.name);
      if (same == nullptr && (is_strict_ || may_be_renamed) &&
          std::ranges::count(read.removed, member.name) == 0) {
        return fmt::format("{} lacks '{}'{}", path, member.name,
                           stored.kind == "object"
                               ? ", which needs SHOAL_REMOVED if it is gone (in Python: removed=[...] "
                                 "on an entity, __removed__ in another class), or its former encoded name"
                               : "");
      }
      if (same == nullptr || !member.shape || !same->shape) continue;
      std::string problem =
          of_values(*member.shape, *same->shape,
                    path + "." + (is_tuple ? std::to_string(index) : member.name), depth + 1);
      if (!problem.empty()) return problem;
    }
    for (const Member& member : read.members) {
      const Member* former = member_named(stored, member.name);
      if (is_strict_ && member.required && (former == nullptr || !former->required))
        return fmt::format(
            "{} requires '{}', which needs SHOAL_DEFAULTED if it is new (in Python: a default value)", path,
            member.name);
    }
    return "";
  }

  const StoredShapes& before_;
  const StoredShapes& after_;
  const bool is_strict_;
  std::set<std::pair<std::uint32_t, std::uint32_t>> seen_;
};

// Another state version has its own `migrate`.
std::string state_problem(const StoredShapes& before, const StoredShapes& after,
                          const StoredShapes::Collection& stored) {
  const StoredShapes::Collection* read = after.find(stored.type, "");
  if (read == nullptr || read->kind != stored.kind) return "";
  const std::string problem =
      ShapeComparison(before, after, Scope::silent).of_values(stored.value, read->value, "state");
  if (problem.empty()) return "";
  return fmt::format("type {} would misread its states, because {} (or add a state version with migrate)",
                     stored.type, problem);
}

std::string rows_problem(const StoredShapes& before, const StoredShapes& after,
                         const StoredShapes::Collection& stored) {
  const StoredShapes::Collection* read = after.find(stored.type, stored.name);
  if (read == nullptr) {
    return fmt::format(
        "type {0} lacks the collection '{1}', whose rows would stay unused until you run `shoal type "
        "drop-rows {0} {1}`",
        stored.type, stored.name);
  }
  ShapeComparison comparison(before, after, Scope::all);
  std::string problem = stored.kind == read->kind ? comparison.of_keys(stored.key, read->key)
                                                  : fmt::format("{} becomes {}", stored.kind, read->kind);
  if (problem.empty()) problem = comparison.of_values(stored.value, read->value, "value");
  if (problem.empty()) return "";
  return fmt::format(
      "type {} would miss or misread the rows of the collection '{}', because {} (or use a collection with a "
      "new name)",
      stored.type, stored.name, problem);
}

bool has_valid_indexes(const StoredShapes& all) {
  const auto is_valid = [&](std::optional<std::uint32_t> index) {
    return !index || *index < all.shapes.size();
  };
  const auto is_valid_collection = [&](const StoredShapes::Collection& collection) {
    return is_valid(collection.value) && std::ranges::all_of(collection.key, is_valid);
  };
  const auto is_valid_shape = [&](const StoredShapes::Shape& shape) {
    return is_valid(shape.key) && is_valid(shape.element) &&
           std::ranges::all_of(shape.members, is_valid, &StoredShapes::Member::shape);
  };
  return std::ranges::all_of(all.collections, is_valid_collection) &&
         std::ranges::all_of(all.shapes, is_valid_shape);
}

}  // namespace

const StoredShapes::Collection* StoredShapes::find(std::string_view type, std::string_view name) const {
  const auto found = std::ranges::find_if(
      collections, [&](const Collection& one) { return one.type == type && one.name == name; });
  return found == collections.end() ? nullptr : &*found;
}

std::optional<StoredShapes> read_stored_shapes(std::string_view document) {
  if (document.empty()) return std::nullopt;
  try {
    auto shapes = shoal::decode<StoredShapes>(shoal::json, document);
    return has_valid_indexes(shapes) ? std::optional(std::move(shapes)) : std::nullopt;
  } catch (const DecodeError&) {
    return std::nullopt;
  }
}

std::string misread_data(const StoredShapes& before, const StoredShapes& after, std::string_view type) {
  std::string problems;
  for (const StoredShapes::Collection& stored : before.collections) {
    if (stored.type != type) continue;
    const std::string problem =
        stored.name.empty() ? state_problem(before, after, stored) : rows_problem(before, after, stored);
    if (!problem.empty()) problems += (problems.empty() ? "" : "; ") + problem;
  }
  return problems;
}

}  // namespace shoal::deployment
