#include "host/modules/state_fields.hpp"

#include <algorithm>
#include <array>
#include <string>

#include "host/modules/stored_shapes.hpp"

namespace shoal::modules {

namespace {

using management::ValueKind;

struct DeclaredField {
  const Shape* shape = nullptr;  // null if the field can have any value
  bool may_be_null = false;
};

std::string member_names(const Shape& shape, std::string_view prefix = {}) {
  std::string names;
  for (const Shape::Member& member : shape.members)
    names.append(names.empty() ? "" : ", ").append(prefix).append(member.name);
  return names;
}

ValueKind kind_of_shape(const Shape& shape) {
  const std::string& kind = shape.kind;
  if (kind == "none") return ValueKind::null;
  if (kind == "boolean") return ValueKind::boolean;
  if (kind == "integer" || kind == "float" || kind == "double") return ValueKind::number;
  // The last two are Python's.
  constexpr std::array<std::string_view, 5> texts{"string", "time", "enum", "DateType", "UUIDType"};
  return std::ranges::count(texts, kind) > 0 ? ValueKind::string : ValueKind::composite;
}

bool is_uuid_text(std::string_view text) {
  return text.size() == 36 && text.find_first_not_of("0123456789abcdef-") == std::string_view::npos;
}

Result<DeclaredField> find_declared(const EntityType& type, std::string_view path, FieldUse use) {
  const StoredValue* state = type.state_shape();
  if (state == nullptr) return DeclaredField{};
  const auto shape_at = [&](std::optional<std::uint32_t> at) { return at ? &state->shapes[*at] : nullptr; };
  DeclaredField field{shape_at(state->current().shape)};
  for (std::size_t at = 0;;) {
    if (field.shape != nullptr && field.shape->kind == "optional")
      field = {shape_at(field.shape->element), true};
    if (field.shape == nullptr || field.shape->kind == "any" || field.shape->kind == "variant")
      return DeclaredField{};
    if (at > path.size()) break;
    const Shape& parent = *field.shape;
    const std::string_view prefix = path.substr(0, at);
    const std::string_view name = path.substr(at, path.find('.', at) - at);
    at += name.size() + 1;
    if (parent.kind == "dictionary") {
      field = {shape_at(parent.element), true};
      continue;
    }
    const auto member = std::ranges::find(parent.members, name, &Shape::Member::name);
    if (parent.kind != "object" || member == parent.members.end()) {
      const Shape& known = parent.kind == "object" ? parent : *shape_at(state->current().shape);
      return error(ErrorCode::invalid_argument, "type {} has no field \"{}\": use one of {}", type.name, path,
                   member_names(known, parent.kind == "object" ? prefix : ""));
    }
    field.shape = shape_at(member->shape);
  }
  if (use == FieldUse::shown || kind_of_shape(*field.shape) != ValueKind::composite) return field;
  if (field.shape->kind.ends_with("Type")) {
    return error(
        ErrorCode::invalid_argument,
        "the field \"{}\" of type {} is stored as text that does not sort like its value: keep a number "
        "in another field, and use that",
        path, type.name);
  }
  if (field.shape->kind == "object") {
    return error(ErrorCode::invalid_argument, "the field \"{}\" of type {} is an object: use one of {}", path,
                 type.name, member_names(*field.shape, std::string(path) + "."));
  }
  return error(
      ErrorCode::invalid_argument,
      "the field \"{}\" of type {} is not a single value, and a query cannot search lists or whole maps: "
      "keep the value in a field of its own, or name a map's entry as FIELD.KEY",
      path, type.name);
}

}  // namespace

Result<void> check_field(const EntityType& type, std::string_view path, FieldUse use) {
  SHOAL_TRYV(find_declared(type, path, use));
  return success();
}

ValueKind declared_kind(const EntityType& type, std::string_view path) {
  const auto field = find_declared(type, path, FieldUse::shown);
  return field && field.value().shape != nullptr ? kind_of_shape(*field.value().shape) : ValueKind::null;
}

Result<void> check_condition(const EntityType& type, const management::Condition& condition) {
  const ValueKind given = management::kind_of_key(condition.key);
  const bool is_null = given == ValueKind::null;
  SHOAL_TRY(field, find_declared(type, condition.field, is_null ? FieldUse::shown : FieldUse::compared));
  if (field.shape == nullptr || (is_null && field.may_be_null)) return success();
  const Shape& shape = *field.shape;
  std::string expected;
  if (shape.kind == "enum") {
    if (std::ranges::count(shape.members, condition.value, &Shape::Member::name) > 0) return success();
    expected = "one of " + member_names(shape);
  } else if (shape.kind == "time") {
    if (management::is_time_text(condition.value)) return success();
    expected = "a date, or a date with a time, such as 2026-03-01T12:00:00Z";
  } else if (shape.kind == "DateType") {
    if (management::is_date_text(condition.value)) return success();
    expected = "a date, such as 2026-03-01";
  } else if (shape.kind == "UUIDType") {
    if (is_uuid_text(condition.value)) return success();
    expected = "a UUID in lower case, with hyphens";
  } else {
    if (kind_of_shape(shape) == given) return success();
    expected = management::text_of(kind_of_shape(shape));
    if (shape.kind == "string") expected += ", which may need double quotes";
  }
  return error(ErrorCode::invalid_argument, "the field \"{}\" of type {} cannot be {}: compare it with {}",
               condition.field, type.name, condition.value, expected);
}

}  // namespace shoal::modules
