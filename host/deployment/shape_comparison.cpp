#include "host/deployment/shape_comparison.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

namespace shoal::deployment {

namespace {

using Role = StoredValue::Role;

// Each remedy is an imperative. `{0}` is the name of a field.
struct Remedies {
  std::string_view rename;
  std::string_view removal;
  std::string_view addition;
  std::string_view state_version;
  std::string_view row_version;
  std::string_view new_reminder;
};

constexpr Remedies cpp_remedies{"write (member, \"{0}\") in SHOAL_FIELDS",
                                "list it in SHOAL_REMOVED",
                                "list it in SHOAL_DEFAULTED",
                                "keep the former struct in .state<Former>(codec), and add migrate",
                                "name the former type after the new one, as in Map<Key, Value, Former>, and "
                                "add migrate",
                                "give the new payload another name or id, and keep the former handler"};
constexpr Remedies python_remedies{
    "declare it with shoal.field(name=\"{0}\")",
    "list it in removed=[\"{0}\"] on an entity, or in __removed__ in another class",
    "give it a default value",
    "keep the former type in older=[shoal.Version(NUMBER, Former, migrate=...)] on the entity",
    "keep the former type in older=[shoal.Version(NUMBER, Former, migrate=...)] on the collection",
    "keep the handler, and add another one for the new payload"};

const Shape::Member* member_named(const Shape& shape, const std::string& name) {
  const auto found = std::ranges::find(shape.members, name, &Shape::Member::name);
  return found == shape.members.end() ? nullptr : &*found;
}

// An enum that has gained SHOAL_ENUM still reads its numbers. In Python, the enumerators of a kind `enum`
// have none.
bool gains_names(const Shape& stored, const Shape& read) {
  return stored.kind == "integer" && !stored.members.empty() && read.kind == "enum" &&
         std::ranges::all_of(read.members, [](const Shape::Member& one) { return one.number.has_value(); });
}

bool reads_kind(const Shape& stored, const Shape& read) {
  using Kinds = std::pair<std::string_view, std::string_view>;
  constexpr Kinds widenings[] = {
      {"integer", "double"}, {"float", "double"}, {"enum", "string"}, {"array", "list"}};
  return stored.kind == read.kind || gains_names(stored, read) ||
         std::ranges::count(widenings, Kinds(stored.kind, read.kind)) > 0;
}

// Says how a stored number or list would come to mean something else, as a predicate.
std::string changed_meaning(const Shape& stored, const Shape& read) {
  if (stored.unit && read.unit && stored.unit != read.unit) return "has another unit";
  if (read.kind == "list" && read.max == 1 && stored.max > 1)
    return fmt::format("changes from {} to set, which would lose its order and duplicates", stored.kind);
  for (const Shape::Member& member : stored.members) {
    const Shape::Member* same = member_named(read, member.name);
    // A stored catalog may repeat the enumerators of an `enum class : bool`. The first one counts.
    if (same != nullptr && same->number != member_named(stored, member.name)->number)
      return fmt::format("has another number for '{}'", member.name);
  }
  return "";
}

bool keeps_range(const Shape& stored, const Shape& read) {
  if (read.kind == "array") return stored.max == read.max;
  if (read.kind == "tuple") return stored.members.size() == read.members.size();
  return read.kind != "integer" || (read.min <= stored.min && read.max >= stored.max);
}

// Compares the shapes of one value. Each function returns the first problem with its remedy, or an empty
// string.
class ShapeComparison {
 public:
  // What the reader does with a field that it does not know.
  enum class UnknownFields : std::uint8_t { tolerated, not_tolerated };

  ShapeComparison(const StoredValue& stored, const StoredValue& read, const TypeShapes& reader,
                  Reader history)
      : stored_(stored), read_(read), is_python_(reader.is_python), history_(history) {}

  // Unlike in a value, an enumerator is stored as its number, and only an integer may change its type.
  bool finds_keys() const {
    return std::ranges::equal(stored_.key, read_.key, [this](std::uint32_t from, std::uint32_t to) {
      const Shape& stored = stored_.shapes[from];
      const Shape& read = read_.shapes[to];
      return (stored.kind == read.kind || gains_names(stored, read)) &&
             (!is_strict_ || keeps_range(stored, read)) && changed_meaning(stored, read).empty();
    });
  }

  std::string of_values(std::uint32_t from, std::uint32_t to, const std::string& path, UnknownFields unknown,
                        int depth = 0) {
    // No value nests that deeply, and no real module has that many pairs of shapes.
    if (depth > 128 || seen_.size() > 100'000 || !seen_.emplace(from, to, unknown).second) return "";
    const Shape& stored = stored_.shapes[from];
    const Shape& read = read_.shapes[to];
    if (read.kind == "any" || (read.kind == "none" && stored_.role == Role::reminder)) return "";
    if (read.kind == "optional" && stored.kind != "optional" && read.element)
      return of_values(from, *read.element, path, unknown, depth + 1);
    const auto reads_as = [&](const Shape::Member& option) {
      return option.shape && of_values(from, *option.shape, path, unknown, depth + 1).empty();
    };
    if (read.kind == "union" && stored.kind != "union" && std::ranges::any_of(read.members, reads_as))
      return "";
    if (!reads_kind(stored, read)) {
      // A later release may have widened the type without using that, but a double is never an integer.
      if (!is_strict_ && (history_ == Reader::fallible || stored.kind != "double")) return "";
      return needs_version(fmt::format("{} changes from {} to {}", path, stored.kind, read.kind));
    }
    if (!keeps_range(stored, read) && is_strict_)
      return needs_version(path + " has a smaller range or another length");
    if (const std::string change = changed_meaning(stored, read); !change.empty() && stored.kind != "enum")
      return needs_version(path + " " + change);
    // A reminder's payload is never written back, but nothing else can preserve a field inside a container.
    if (stored.kind != "object" && stored.kind != "optional" && stored_.role != Role::reminder)
      unknown = UnknownFields::not_tolerated;
    for (const auto part : {&Shape::key, &Shape::element}) {
      if (!(stored.*part) || !(read.*part)) continue;
      std::string problem = of_values(*(stored.*part), *(read.*part), path, unknown, depth + 1);
      if (!problem.empty()) return problem;
    }
    if (stored.kind == "integer") return of_numbers(stored, read, path);
    if (stored.kind != read.kind) return "";
    return of_members(stored, read, path, unknown, depth);
  }

  std::string needs_version(const std::string& problem) const {
    const std::string_view remedy = stored_.role == Role::state      ? remedies_.state_version
                                    : stored_.role == Role::rows     ? remedies_.row_version
                                    : stored_.role == Role::reminder ? remedies_.new_reminder
                                                                     : "keep the former struct in "
                                                                       ".event<Event, Former>(name, codec)";
    return fmt::format("{}: {}", problem, remedy);
  }

 private:
  // Unlike a plain enum in C++, one with SHOAL_ENUM or in Python takes only its own numbers.
  std::string of_numbers(const Shape& stored, const Shape& read, const std::string& path) const {
    for (const Shape::Member& member : stored.members) {
      if (is_strict_ && (is_python_ || read.kind == "enum") && !read.members.empty() &&
          std::ranges::count(read.members, member.number, &Shape::Member::number) == 0)
        return needs_version(fmt::format("{} lacks '{}'", path, member.name));
    }
    return "";
  }

  // A missing field may be preserved, but if it was renamed or moved, its successor starts from its default.
  std::string of_members(const Shape& stored, const Shape& read, const std::string& path,
                         UnknownFields unknown, int depth) {
    const bool is_tuple = stored.kind == "tuple";
    if (is_tuple && stored.members.size() != read.members.size()) return "";
    const auto is_added = [&](const Shape::Member& member) {
      return member_named(stored, member.name) == nullptr &&
             std::ranges::count(stored.removed, member.name) == 0;
    };
    const bool is_object = stored.kind == "object";
    const bool may_be_renamed = is_object && std::ranges::any_of(read.members, is_added);
    // Each stored object has the field, whereas an enumerator or an alternative may never have been used.
    const bool needs_all = is_object && unknown == UnknownFields::not_tolerated
                               ? history_ != Reader::fallible
                               : is_strict_ && (!is_object || stored_.role != Role::reminder);
    for (std::size_t index = 0; index < stored.members.size(); ++index) {
      const Shape::Member& member = stored.members[index];
      const Shape::Member* same = is_tuple ? &read.members[index] : member_named(read, member.name);
      if (is_tuple && !member.name.empty() && same->name != member.name &&
          member_named(read, member.name) != nullptr)
        return needs_version(fmt::format("{} has '{}' at another position", path, member.name));
      if (same == nullptr && (needs_all || may_be_renamed) &&
          std::ranges::count(read.removed, member.name) == 0) {
        const std::string problem = fmt::format("{} lacks '{}'", path, member.name);
        if (!is_object) return needs_version(problem);
        return fmt::format(
            "{}: if the field was renamed, {}; if it is gone, {}; if it has moved, add a version", problem,
            fmt::format(fmt::runtime(remedies_.rename), member.name),
            fmt::format(fmt::runtime(remedies_.removal), member.name));
      }
      if (same == nullptr || !member.shape || !same->shape) continue;
      std::string problem =
          of_values(*member.shape, *same->shape,
                    path + "." + (is_tuple ? std::to_string(index) : member.name), unknown, depth + 1);
      if (!problem.empty()) return problem;
    }
    for (const Shape::Member& member : read.members) {
      if (history_ != Reader::fallible && is_object && member.required &&
          member_named(stored, member.name) == nullptr)
        return fmt::format("{} requires the new field '{}': {}", path, member.name, remedies_.addition);
    }
    return "";
  }

  const StoredValue& stored_;
  const StoredValue& read_;
  const bool is_python_;
  const Remedies& remedies_ = is_python_ ? python_remedies : cpp_remedies;
  const Reader history_;
  const bool is_strict_ = history_ == Reader::unknown;
  std::set<std::tuple<std::uint32_t, std::uint32_t, UnknownFields>> seen_;
};

// C++ cannot read an undeclared payload, but may ignore it. A type that cannot save its state is another kind
// of loss.
std::string absence(const StoredValue& stored, const TypeShapes& reader, Reader history) {
  if (stored.role == Role::event) {
    return fmt::format(
        "lacks the event '{}', which its log may hold: declare the event, or hot-load the file", stored.name);
  }
  if (history != Reader::unknown) return "";
  if (stored.role == Role::reminder && reader.is_python)
    return fmt::format(
        "lacks the on_reminder method with the id {}: if it was renamed, declare it with "
        "@shoal.on_reminder(name=FORMER); otherwise keep it while any are pending",
        stored.name);
  if (stored.role == Role::reminder &&
      (stored.name.starts_with("reply_") || stored.name.starts_with("named_")))
    return fmt::format(
        "lacks the handler of {}: if it was renamed, declare it under its former name; otherwise keep it "
        "while any are pending",
        subject_of(stored));
  if (stored.role != Role::rows) return "";
  return fmt::format(
      "lacks the collection '{0}': if it was renamed, keep its stored name; otherwise allow that, and "
      "delete its rows with `shoal type drop-rows {1} {0}`",
      stored.name, reader.type);
}

bool changes_window_shape(const StoredValue& stored, const StoredValue& read) {
  return stored.kind != read.kind && stored.kind.starts_with("Windows(") && read.kind.starts_with("Windows(");
}

std::string misreading_of(const StoredValue& stored, const StoredValue& read, const TypeShapes& reader,
                          Reader history) {
  ShapeComparison comparison(stored, read, reader, history);
  if (stored.kind != read.kind && !changes_window_shape(stored, read)) {
    return fmt::format("{} becomes {}: declare a collection with a new name, and move the rows to it",
                       stored.kind, read.kind);
  }
  if (!comparison.finds_keys()) {
    return "its key has another type: keep this collection, declare another one with a new name, and move "
           "the rows to it in the handlers";
  }
  for (const StoredValue::Version& written : stored.versions) {
    const StoredValue::Version* same = read.find(written.number);
    if (same == nullptr) continue;
    if (written.codec != same->codec && !written.codec.empty() && !same->codec.empty())
      return fmt::format("their codec changes from {} to {}: keep the codec", written.codec, same->codec);
    const bool is_tolerant =
        stored.role == Role::reminder || (stored.role != Role::event && same == &read.current());
    using enum ShapeComparison::UnknownFields;
    return comparison.of_values(written.shape, same->shape, stored.role == Role::state ? "state" : "value",
                                is_tolerant ? tolerated : not_tolerated);
  }
  const std::uint32_t newest = stored.current().number;
  if (newest < read.current().number)
    return comparison.needs_version(fmt::format("they have version {}", newest));
  return fmt::format("a later release has stored version {0}: run a release that reads version {0}{1}",
                     newest,
                     stored.role == Role::state ? ", and replace it with `shoal apply` while it runs" : "");
}

}  // namespace

std::string subject_of(const StoredValue& stored) {
  if (stored.role == Role::state) return "its states";
  if (stored.role == Role::rows) return fmt::format("the rows of the collection '{}'", stored.name);
  if (stored.role == Role::event) return fmt::format("the events '{}'", stored.name);
  const std::string name = stored.name.substr(stored.name.find('_') + 1);
  if (stored.name.starts_with("timer_")) return fmt::format("the timers with the id {}", name);
  if (stored.name.starts_with("reply_")) return fmt::format("the asks for '{}'", name);
  if (stored.name.starts_with("named_")) return fmt::format("the reminders '{}'", name);
  return fmt::format("the reminders with the id {}", stored.name);
}

std::string misreading(const StoredValue& stored, const TypeShapes& reader, Reader history) {
  const StoredValue* read = reader.find(stored);
  if (read == nullptr) return absence(stored, reader, history);
  if (read->written() == stored) return "";
  const std::string problem = misreading_of(stored, *read, reader, history);
  // One consent covers both, so a new shape must not hide a value that would be misread.
  if (problem.empty() && changes_window_shape(stored, *read)) {
    return fmt::format(
        "changes its windows '{}' from {} to {}: with a consent, the open windows close as they were, and "
        "the first new ones may be partial",
        stored.name, stored.kind, read->kind);
  }
  return problem.empty() ? "" : fmt::format("would misread {}, because {}", subject_of(stored), problem);
}

}  // namespace shoal::deployment
