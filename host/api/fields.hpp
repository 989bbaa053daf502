#pragma once
// These types let a `describe` function specify the fields of a struct once: the JSON name, the meaning and
// the constraints. The JSON writer and reader (json_codec.hpp), the parsing of requests and the OpenAPI
// schemas are all derived from that description.
//
//   void describe(Fields& fields, ParkedEntity& entity) {
//     fields.name("ParkedEntity", "An entity that rejects messages after repeated failures.");
//     fields.add("id", entity.id, "The entity's id.").percent_encoded();
//     fields.add("failures", entity.failures, "The number of failures.");
//   }
//
// `describe` is declared in this namespace, even for a struct from another namespace. It must not modify the
// struct, and must add the same fields whatever their values are. A field is a bool, an integer, an enum, a
// double, a std::string, a described struct, or a std::optional, std::vector or std::map<std::string, T> of
// these.
//
// Values are type-erased, so the code that walks them is compiled only once. Any thread may use these types.

#include <cstdint>
#include <iterator>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

namespace shoal::management {

class Fields;
struct ValueType;
struct Element;

// A reference to a value of any supported type.
struct Value {
  enum class Kind : std::uint8_t { boolean, integer, real, string, optional, list, map, object };

  Kind kind() const;
  bool& boolean() const { return *static_cast<bool*>(address); }
  double& real() const { return *static_cast<double*>(address); }
  std::string& string() const { return *static_cast<std::string*>(address); }
  // Returns an integer or an enum. A negative number is returned in two's complement.
  std::uint64_t integer() const;
  // The contents of an optional, a list or a map.
  std::vector<Element> elements() const;
  // Adds a default element to an optional, a list or a map, and returns that element. Only a map uses `key`.
  Value add_element(std::string_view key = {}) const;
  // The description of an object.
  Fields fields() const;

  void* address = nullptr;
  const ValueType* type = nullptr;
};

struct Element {
  std::string_view key;  // empty except in a map
  Value value;
};

// The operations on one C++ type. Only the operations that apply to the type's kind are set.
struct ValueType {
  Value::Kind kind = Value::Kind::object;
  std::int64_t min = 0;
  std::uint64_t max = 0;
  std::uint64_t (*get)(void*) = nullptr;
  void (*set)(void*, std::uint64_t) = nullptr;
  void (*list)(void*, std::vector<Element>&) = nullptr;
  Value (*add)(void*, std::string_view) = nullptr;
  void (*describe)(void*, Fields&) = nullptr;
};

// The result may be used to modify `value` only if that object is not const.
template <class T>
Value value_of(const T& value);

// One field of a struct. If the field is a container, the constraints apply to its elements.
struct Field {
  enum class Encoding : std::uint8_t { plain, percent, json, decimal };

  // Lets the field be absent. The reader then keeps the field's default, and the writer omits an empty string
  // or an empty optional.
  Field& optional();
  // Makes the writer write null for an empty string, for 0, and for an enumerator without a name.
  Field& null_if_empty();
  // Bounds an integer, or the length of a string in bytes.
  Field& range(std::uint64_t least, std::uint64_t most);
  // Sets the values that a string may have, or the names of an enum's enumerators in their order.
  template <class Names = std::initializer_list<std::string_view>>
  Field& one_of(const Names& all) {
    names.assign(std::begin(all), std::end(all));
    return *this;
  }
  // Declares that the string holds arbitrary bytes, such as an entity's id, and so is percent-encoded.
  Field& percent_encoded();
  // Declares that the string holds JSON text, which is copied verbatim. `json_schema` describes that text,
  // and the default schema allows any JSON.
  Field& json(std::string_view json_schema = "{}");
  // Writes the integer as a string, because many JSON readers use doubles, which cannot hold 64 bits.
  Field& decimal_string();
  // Declares that the field is a path parameter that identifies a `noun`, either by number or by a name in
  // the format of an entity type's name. A malformed value is reported as not found.
  Field& identifies(std::string_view noun);
  // Also exports this status field as a Prometheus metric, with the field's description as the help text.
  Field& counter(std::string_view metric_name);
  Field& gauge(std::string_view metric_name);
  // Uses the field's value as a label on the metrics of this object and of its nested objects.
  Field& label(std::string_view new_label);
  // Declares that the field is a map whose keys become values of the label `key_label` in the field's metric.
  Field& by(std::string_view key_label);
  // Omits one of the enclosing object's labels from the field's metrics.
  Field& without_label(std::string_view omitted_label);

  std::string_view name;
  std::string_view description;
  Value value;
  bool is_optional = false;
  bool is_null_if_empty = false;
  std::optional<std::pair<std::uint64_t, std::uint64_t>> bounds{};
  std::vector<std::string_view> names{};
  Encoding encoding = Encoding::plain;
  std::string_view schema{};
  std::string_view resource{};
  std::shared_ptr<void> storage{};  // owns a computed value
  struct Metric {
    std::string_view name;  // empty if the field is not a metric
    bool is_counter = false;
    std::string_view label;
    std::string_view key_label;
    std::string_view omitted_label;
  } metric{};
};

// The description of one object. The description refers to the object and to strings, all of which must
// outlive it.
class Fields {
 public:
  // Names the object's schema in the OpenAPI document. The schema of an object without a name is inlined.
  void name(std::string_view new_name, std::string_view description);

  // The result is valid until the next field is added.
  template <class T>
  Field& add(std::string_view field_name, T& member, std::string_view description = {}) {
    return add_value(field_name, value_of(member), description);
  }
  // Adds a field that is derived from other fields. The JSON reader discards this field's value.
  template <class T>
  Field& add_computed(std::string_view field_name, T value, std::string_view description = {}) {
    auto storage = std::make_shared<T>(std::move(value));
    Field& field = add(field_name, *storage, description);
    field.storage = std::move(storage);
    return field;
  }

  // Adds a copy of `value` that appears in the metrics, but not in JSON.
  template <class T>
  Field& add_metric_only(T value, std::string_view description = {}) {
    auto storage = std::make_shared<T>(std::move(value));
    Field& field = metric_only.emplace_back(Field{{}, description, value_of(*storage)});
    field.storage = std::move(storage);
    return field;
  }

  std::string_view schema_name;
  std::string_view schema_description;
  std::vector<Field> all;
  std::vector<Field> metric_only;

 private:
  Field& add_value(std::string_view field_name, Value value, std::string_view description);
};

// Adapts a container. Specialize it for a type whose JSON form differs from its C++ form.
template <class T>
struct Container {};

template <class T>
struct Container<std::optional<T>> {
  static constexpr Value::Kind kind = Value::Kind::optional;
  static void list(std::optional<T>& from, std::vector<Element>& to) {
    if (from) to.push_back({{}, value_of(*from)});
  }
  static Value add(std::optional<T>& to, std::string_view) { return value_of(to.emplace(T{})); }
};

template <class T>
struct Container<std::vector<T>> {
  static constexpr Value::Kind kind = Value::Kind::list;
  static void list(std::vector<T>& from, std::vector<Element>& to) {
    for (T& element : from) to.push_back({{}, value_of(element)});
  }
  static Value add(std::vector<T>& to, std::string_view) { return value_of(to.emplace_back()); }
};

template <class T>
struct Container<std::map<std::string, T>> {
  static constexpr Value::Kind kind = Value::Kind::map;
  static void list(std::map<std::string, T>& from, std::vector<Element>& to) {
    for (auto& [key, element] : from) to.push_back({key, value_of(element)});
  }
  static Value add(std::map<std::string, T>& to, std::string_view key) {
    return value_of(to[std::string(key)]);
  }
};

template <class T>
constexpr ValueType make_value_type() {
  ValueType type;
  if constexpr (std::is_same_v<T, bool>) {
    type.kind = Value::Kind::boolean;
  } else if constexpr (std::is_same_v<T, double>) {
    type.kind = Value::Kind::real;
  } else if constexpr (std::is_same_v<T, std::string>) {
    type.kind = Value::Kind::string;
  } else if constexpr (std::is_integral_v<T> || std::is_enum_v<T>) {
    using Number =
        typename std::conditional_t<std::is_enum_v<T>, std::underlying_type<T>, std::type_identity<T>>::type;
    type.kind = Value::Kind::integer;
    type.min = std::numeric_limits<Number>::min();
    type.max = std::numeric_limits<Number>::max();
    type.get = [](void* from) { return static_cast<std::uint64_t>(*static_cast<T*>(from)); };
    type.set = [](void* to, std::uint64_t number) { *static_cast<T*>(to) = static_cast<T>(number); };
  } else if constexpr (requires { Container<T>::kind; }) {
    type.kind = Container<T>::kind;
    type.list = [](void* from, std::vector<Element>& to) { Container<T>::list(*static_cast<T*>(from), to); };
    type.add = [](void* to, std::string_view key) { return Container<T>::add(*static_cast<T*>(to), key); };
  } else {
    type.describe = [](void* object, Fields& fields) { describe(fields, *static_cast<T*>(object)); };
  }
  return type;
}

template <class T>
Value value_of(const T& value) {
  static constexpr ValueType type = make_value_type<T>();
  return {const_cast<T*>(&value), &type};
}

// Returns the name of an enumerator, or an empty string for a value that only a later version defines.
template <class Names, class Enum>
std::string name_of(const Names& names, Enum value) {
  const auto index = static_cast<std::size_t>(value);
  return index < std::size(names) ? std::string(names[index]) : std::string();
}

}  // namespace shoal::management
