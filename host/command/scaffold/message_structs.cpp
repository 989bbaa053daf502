#include "host/command/scaffold/message_structs.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>

#include "shoal/detail/value_kinds.hpp"

namespace shoal::command {
namespace {

// These limits keep the project small enough to compile, whatever the topic contains.
constexpr std::size_t nesting_max = 16;
constexpr std::size_t message_objects_max = 256;
constexpr std::size_t field_name_bytes_max = 256;
constexpr std::size_t omission_comments_max = 200;  // in one struct
constexpr std::size_t id_choices_max = 20;
constexpr std::size_t code_columns_max = 100;

Error omitted_because(std::string reason) { return error(ErrorCode::refused, std::move(reason)); }

bool is_integer_kind(Shape::Kind kind) {
  return kind == Shape::Kind::integer || kind == Shape::Kind::unsigned_integer;
}

std::string_view initializer_of(Shape::Kind kind) {
  if (kind == Shape::Kind::boolean) return " = false";
  return is_integer_kind(kind) || kind == Shape::Kind::real ? " = 0" : "";
}

}  // namespace

MessageStructs::Message MessageStructs::add(const std::string& name, const Shape& shape) {
  Struct root{.title = "", .name = scope_.add_struct(name)};
  object_count_ = 0;
  add_members(root, shape);
  Message message{root.name, root.example};
  std::vector<IdAccess> ids;
  find_ids(root, {.expression = language_.self}, ids);
  for (const IdAccess& id : ids) {
    if (message.id_choices.size() < id_choices_max) message.id_choices.push_back(id.path);
  }
  bool can_lack_id = true;
  for (const std::string& path : id_fields_) {
    const auto id = std::ranges::find(ids, path, &IdAccess::path);
    if (id == ids.end()) continue;
    message.id_fields.push_back(path);
    if (!can_lack_id) continue;
    can_lack_id = !id->conditions.empty();
    root.id_function +=
        can_lack_id ? language_.return_id_if(id->expression,
                                             fmt::to_string(fmt::join(id->conditions, language_.conjunction)))
                    : language_.return_id(id->expression);
  }
  if (can_lack_id && !id_fields_.empty()) root.id_function += language_.return_unknown;
  structs_.push_back(std::move(root));
  return message;
}

void MessageStructs::find_ids(const Struct& owner, const IdAccess& prefix,
                              std::vector<IdAccess>& found) const {
  for (const Member& member : owner.members) {
    const Type& type = member.type;
    IdAccess id{prefix.path + member.field, prefix.expression + member.name, prefix.conditions};
    if (type.is_optional) id.conditions.push_back(language_.is_set(id.expression));
    const std::string inside = id.expression + (type.is_optional ? language_.optional_access : ".");
    const std::string value = type.is_optional ? language_.value_of(id.expression) : id.expression;
    if (type.nested != nullptr) {
      find_ids(*type.nested, {id.path + ".", inside, id.conditions}, found);
    } else if (type.kind == Shape::Kind::text) {
      id.conditions.push_back(language_.is_not_empty(value, inside));
      found.push_back({id.path, value, id.conditions});
    } else if (is_integer_kind(type.kind)) {
      found.push_back({id.path, language_.to_text(value), id.conditions});
    }
  }
}

bool MessageStructs::leads_to_id(const std::string& field) const {
  return std::ranges::any_of(id_fields_, [&](const std::string& path) {
    return ("." + path + ".").find("." + field + ".") != std::string::npos;
  });
}

void MessageStructs::add_members(Struct& target, const Shape& shape) {
  auto fields = shape.fields();
  if (fields.size() > detail::field_count_max)
    std::stable_partition(fields.begin(), fields.end(),
                          [this](const auto& one) { return leads_to_id(one.first); });
  const auto member_type = [&](const std::string& field, const Shape& value) -> Result<Type> {
    if (target.members.size() == detail::field_count_max)
      return omitted_because(fmt::format("a struct has at most {} fields", detail::field_count_max));
    if (field.size() > field_name_bytes_max || field.find('\0') != std::string::npos)
      return omitted_because("its name is too long, or contains a null character");
    if (language_.is_python() && OrderedJson(field).dump() != '"' + field + '"')
      return omitted_because("msgspec allows no quote, backslash or control character in a name");
    return type_of(field, value, Position::by_value);
  };
  open_.emplace_back(&shape, &target);
  NameScope scope(language_);
  std::vector<std::string> examples;
  for (const auto& [field, value] : fields) {
    if (const Result<Type> found = member_type(field, value)) {
      const Type& type = found.value();
      target.members.push_back({field, scope.add_member(field), type});
      target.declarations += declaration_of(target.members.back());
      examples.push_back(OrderedJson(field).dump() + ":" + type.example);
    } else if (++target.omitted_count <= omission_comments_max) {
      target.declarations +=
          language_.omission(cpp_literal(field.substr(0, field_name_bytes_max)), found.error().message);
    }
  }
  target.example = fmt::format("{{{}}}", fmt::join(examples, ","));
  open_.pop_back();
}

MessageStructs::Type MessageStructs::type_of(const std::string& field, const Shape& shape,
                                             Position position) {
  ++depth_;
  Type type = depth_ > nesting_max
                  ? any_type()
                  : plain_type_of(field, shape, shape.is_optional() ? Position::by_value : position);
  --depth_;
  if (shape.is_optional()) {
    type.name = language_.optional(type.name);
    type.is_optional = true;
  }
  return type;
}

MessageStructs::Type MessageStructs::plain_type_of(const std::string& field, const Shape& shape,
                                                   Position position) {
  switch (const Shape::Kind kind = shape.kind()) {
    case Shape::Kind::boolean:
      return Type{kind, "bool", "true"};
    case Shape::Kind::integer:
      return Type{kind, language_.integer, example_id};
    case Shape::Kind::unsigned_integer:
      return Type{kind, language_.unsigned_integer, example_id};
    case Shape::Kind::real:
      return Type{kind, shape.may_be_non_finite() ? language_.real_or_non_finite : language_.real, "1.5"};
    case Shape::Kind::text:
      return Type{kind, language_.text, cpp_literal(example_id)};
    case Shape::Kind::date:
      return Type{kind, language_.date, R"("2013-01-31")"};
    case Shape::Kind::time:
      return Type{kind, language_.time, R"("2013-01-31T05:40:00Z")"};
    case Shape::Kind::array:
      return container_type_of(field, shape);
    case Shape::Kind::object:
      return shape.is_map() ? container_type_of(field, shape) : struct_type_of(field, shape, position);
    case Shape::Kind::variant:
      return variant_type_of(shape);
    case Shape::Kind::mixed:
    case Shape::Kind::unknown:
      break;
  }
  return any_type();
}

MessageStructs::Type MessageStructs::variant_type_of(const Shape& shape) {
  std::vector<std::string> names;
  std::string example;
  for (const Shape& alternative : shape.alternatives()) {
    const Type type = plain_type_of("", alternative, Position::by_value);
    names.push_back(type.name);
    example = type.example;
  }
  return Type{Shape::Kind::variant,
              language_.variant(fmt::to_string(fmt::join(names, language_.variant_separator))), example};
}

MessageStructs::Type MessageStructs::container_type_of(const std::string& field, const Shape& shape) {
  const Shape::Kind kind = shape.kind();
  const bool is_array = kind == Shape::Kind::array;
  const Type element =
      type_of(field + " item", shape.elements(), is_array ? Position::in_vector : Position::by_value);
  if (!is_array) return Type{kind, language_.map(element.name), "{\"key\":" + element.example + "}"};
  return Type{kind, element.name == "bool" ? language_.list_of_booleans : language_.list(element.name),
              "[" + element.example + "]"};
}

MessageStructs::Type MessageStructs::struct_type_of(const std::string& field, const Shape& shape,
                                                    Position position) {
  for (const auto& [outer_shape, outer] : open_) {
    if (!shape.repeats(*outer_shape)) continue;
    if (position != Position::in_vector) return any_type();  // a struct can contain itself only in a vector
    if (outer != open_.back().second) outer->needs_declaration = true;
    return Type{Shape::Kind::object, name_of(*outer), ""};
  }
  // A struct without fields would drop whatever later records have there.
  if (++object_count_ > message_objects_max || shape.fields().empty()) return any_type();
  const std::string title = shape.title();
  Struct nested{snake_case_name(title.empty() ? field : title.substr(title.rfind('.') + 1), "value")};
  add_members(nested, shape);
  const auto same = std::ranges::find_if(structs_, [&](const Struct& other) {
    return other.title == nested.title && other.declarations == nested.declarations &&
           other.example == nested.example;
  });
  Struct& used = same != structs_.end() ? *same : structs_.emplace_back(std::move(nested));
  return Type{Shape::Kind::object, name_of(used), used.example, &used};
}

const std::string& MessageStructs::name_of(Struct& target) {
  if (target.name.empty()) target.name = scope_.add_struct(target.title);
  return target.name;
}

std::string MessageStructs::declaration_of(const Member& member) const {
  const Type& type = member.type;
  if (!language_.is_python())
    return fmt::format("  {} {}{};\n", type.name, member.name,
                       type.is_optional ? "" : initializer_of(type.kind));
  if (member.name == member.field)
    return fmt::format("    {}: {}{}\n", member.name, type.name, type.is_optional ? " = None" : "");
  return fmt::format("    {}: {} = msgspec.field({}name={})\n", member.name, type.name,
                     type.is_optional ? "default=None, " : "", python_literal(member.field));
}

std::string MessageStructs::python_code() const {
  std::string code;
  for (const Struct& one : structs_) {
    code += fmt::format("\n\nclass {}(msgspec.Struct, kw_only=True):\n{}", one.name, one.declarations);
    if (one.members.empty()) code += "    pass\n";
    if (!one.id_function.empty()) code += "\n    def entity_id(self) -> str:\n" + one.id_function;
  }
  return code;
}

std::string MessageStructs::cpp_code() const {
  std::string code;
  for (const Struct& one : structs_) {
    if (one.needs_declaration) code += fmt::format("\nstruct {};\n", one.name);
  }
  for (const Struct& one : structs_) {
    code += fmt::format("\nstruct {} {{\n{}", one.name, one.declarations);
    if (!one.members.empty()) {
      code += "  SHOAL_FIELDS(" + one.name;
      for (const Member& member : one.members) {
        const std::string item = member.name == member.field
                                     ? member.name
                                     : fmt::format("({}, {})", member.name, cpp_literal(member.field));
        const bool fits = code.size() - code.rfind('\n') + item.size() < code_columns_max;
        code += (fits ? ", " : ",\n               ") + item;
      }
      code += ")\n";
    }
    if (!one.id_function.empty()) code += "\n  std::string entity_id() const {\n" + one.id_function + "  }\n";
    code += "};\n";
  }
  return code;
}

std::size_t MessageStructs::omitted_count() const {
  std::size_t count = 0;
  for (const Struct& one : structs_) count += one.omitted_count;
  return count;
}

}  // namespace shoal::command
