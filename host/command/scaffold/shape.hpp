#pragma once
// A Shape is all that is known about one position in a topic's records, such as a field: the values that were
// sampled there, and the JSON Schemas that describe it. It is wide enough for all of them. Nested shapes are
// derived on demand, so a schema may be recursive. A shape points into the documents, which must outlive it.

#include <nlohmann/json_fwd.hpp>

#include <cstdint>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace shoal::command {

using OrderedJson = nlohmann::ordered_json;

class Shape {
 public:
  enum class Kind : std::uint8_t {
    unknown,  // nothing but null has been seen
    mixed,    // no single type accepts all values
    variant,  // scalars of different types
    boolean,
    integer,
    unsigned_integer,
    real,
    text,
    date,
    time,
    array,
    object,
  };

  void add_value(const OrderedJson& value);
  // Ignores invalid and unknown keywords, and references to other documents.
  void add_schema(const OrderedJson& document) { add_schema({&document, &document}); }

  Kind kind() const;
  // The booleans, the numbers and the strings of a variant, as far as it has them.
  std::vector<Shape> alternatives() const;
  // A field is optional unless its schemas require it, because a sample cannot prove that it is always there.
  bool is_optional() const { return is_optional_; }
  // Whether a real may be one of the strings "NaN", "Infinity" and "-Infinity".
  bool may_be_non_finite() const { return may_be_non_finite_; }
  // The name that a schema gives to the object; may be empty.
  std::string title() const;

  // Whether an object's keys are data, such as user ids, rather than the names of fields.
  bool is_map() const;
  // An object's fields, in the order of their first appearance.
  std::vector<std::pair<std::string, Shape>> fields() const;
  // The elements of an array, or the values of a map.
  Shape elements() const;
  // Whether this object has the schemas of `outer`, which contains it.
  bool repeats(const Shape& outer) const;

 private:
  struct Schema {
    bool operator==(const Schema&) const = default;

    const OrderedJson* node;
    const OrderedJson* document;
  };

  void add_schema(Schema schema);
  bool add_types(Schema schema);
  void add_type(const OrderedJson& type, Schema schema);

  std::set<Kind> kinds_;
  bool is_optional_ = false;
  bool has_negative_ = false;
  bool may_be_non_finite_ = false;
  // Only those of arrays and objects.
  std::vector<const OrderedJson*> values_;
  std::vector<Schema> schemas_;
};

}  // namespace shoal::command
