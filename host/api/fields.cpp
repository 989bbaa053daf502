#include "host/api/fields.hpp"

namespace shoal::management {

Value::Kind Value::kind() const { return type->kind; }

std::uint64_t Value::integer() const { return type->get(address); }

std::vector<Element> Value::elements() const {
  std::vector<Element> all;
  type->list(address, all);
  return all;
}

Value Value::add_element(std::string_view key) const { return type->add(address, key); }

Fields Value::fields() const {
  Fields described;
  type->describe(address, described);
  return described;
}

Field& Field::optional() {
  is_optional = true;
  return *this;
}

Field& Field::null_if_empty() {
  is_null_if_empty = true;
  return *this;
}

Field& Field::range(std::uint64_t least, std::uint64_t most) {
  bounds.emplace(least, most);
  return *this;
}

Field& Field::percent_encoded() {
  encoding = Encoding::percent;
  return *this;
}

Field& Field::json(std::string_view json_schema) {
  encoding = Encoding::json;
  schema = json_schema;
  return *this;
}

Field& Field::decimal_string() {
  encoding = Encoding::decimal;
  return *this;
}

Field& Field::identifies(std::string_view noun) {
  resource = noun;
  return *this;
}

Field& Field::counter(std::string_view metric_name) {
  metric.is_counter = true;
  metric.name = metric_name;
  return *this;
}

Field& Field::gauge(std::string_view metric_name) {
  metric.name = metric_name;
  return *this;
}

Field& Field::label(std::string_view new_label) {
  metric.label = new_label;
  return *this;
}

Field& Field::by(std::string_view key_label) {
  metric.key_label = key_label;
  return *this;
}

Field& Field::without_label(std::string_view omitted_label) {
  metric.omitted_label = omitted_label;
  return *this;
}

void Fields::name(std::string_view new_name, std::string_view description) {
  schema_name = new_name;
  schema_description = description;
}

Field& Fields::add_value(std::string_view field_name, Value value, std::string_view description) {
  constexpr std::size_t usual_count = 8;  // every request is described once, so growing would add up
  all.reserve(usual_count);
  return all.emplace_back(Field{field_name, description, value});
}

}  // namespace shoal::management
