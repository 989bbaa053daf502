#include "host/modules/stored_shapes.hpp"

#include <algorithm>
#include <array>
#include <functional>
#include <map>
#include <utility>

#include "shoal/json.hpp"

namespace shoal::modules {

namespace {

constexpr std::array<std::string_view, 4> role_names = {"state", "rows", "event", "reminder"};

// Copies the shapes that the value refers to, and numbers them in the order of their first use.
void take_shapes(StoredValue& value, const std::vector<Shape>& all) {
  std::map<std::uint32_t, std::uint32_t> indexes;
  std::vector<std::uint32_t> used;
  const auto renumber = [&](std::uint32_t& index) {
    const auto [known, is_new] = indexes.emplace(index, used.size());
    if (is_new) used.push_back(index);
    index = known->second;
  };
  for (std::uint32_t& part : value.key) renumber(part);
  for (StoredValue::Version& version : value.versions) renumber(version.shape);
  value.shapes.clear();
  while (value.shapes.size() < used.size()) {
    Shape& shape = value.shapes.emplace_back(all[used[value.shapes.size()]]);
    if (shape.key) renumber(*shape.key);
    if (shape.element) renumber(*shape.element);
    for (Shape::Member& member : shape.members) {
      if (member.shape) renumber(*member.shape);
    }
  }
}

auto is_index_of(const std::vector<Shape>& shapes) {
  return [count = shapes.size()](std::optional<std::uint32_t> index) { return !index || *index < count; };
}

bool have_valid_indexes(const std::vector<Shape>& shapes) {
  return std::ranges::all_of(shapes, [is_valid = is_index_of(shapes)](const Shape& shape) {
    return is_valid(shape.key) && is_valid(shape.element) &&
           std::ranges::all_of(shape.members, is_valid, &Shape::Member::shape);
  });
}

}  // namespace

const StoredValue::Version* StoredValue::find(std::uint32_t number) const {
  const auto found = std::ranges::find(versions, number, &Version::number);
  return found == versions.end() ? nullptr : &*found;
}

// A state is written in an older version only for the generation that takes its entity over.
StoredValue StoredValue::written() const {
  StoredValue value = *this;
  std::erase_if(value.versions, [this](const Version& version) {
    return version.number != current().number && (role != Role::rows || !version.is_written);
  });
  take_shapes(value, shapes);
  return value;
}

bool StoredValue::is_valid() const {
  return role <= Role::reminder && !versions.empty() && std::ranges::all_of(key, is_index_of(shapes)) &&
         std::ranges::all_of(versions, is_index_of(shapes), &Version::shape) && have_valid_indexes(shapes);
}

const StoredValue* TypeShapes::find(const StoredValue& stored) const {
  const auto found = std::ranges::find_if(
      values, [&](const StoredValue& one) { return one.role == stored.role && one.name == stored.name; });
  return found == values.end() ? nullptr : &*found;
}

std::vector<StoredValue> TypeShapes::coarse_values() const {
  std::vector<StoredValue> coarse = values;
  for (StoredValue& value : coarse) {
    for (Shape& shape : value.shapes) {
      if (shape.kind == "list") shape.max = 0;
      if (shape.kind != "integer" || is_python) continue;
      std::erase_if(shape.members,
                    [](const Shape::Member& one) { return one.number < 0 || one.number > 31; });
    }
  }
  return coarse;
}

const StoredShapes::Collection* StoredShapes::find(std::string_view type, std::string_view name) const {
  const auto found = std::ranges::find_if(
      collections, [&](const Collection& one) { return one.type == type && one.name == name; });
  return found == collections.end() ? nullptr : &*found;
}

TypeShapes StoredShapes::of(std::string_view type) const {
  std::map<std::pair<StoredValue::Role, std::string>, StoredValue> by_name;
  for (const Value& one : values) {
    const auto* role = std::ranges::find(role_names, one.role);
    if (one.type != type || role == role_names.end()) continue;
    by_name[{static_cast<StoredValue::Role>(role - role_names.begin()), one.name}].versions.push_back(
        {one.version, one.codec, one.value, one.writes});
  }
  TypeShapes found{std::string(type), {}, language == "python"};
  for (auto& [name, value] : by_name) {
    std::tie(value.role, value.name) = name;
    if (const Collection* rows = value.role == StoredValue::Role::rows ? find(type, value.name) : nullptr) {
      value.kind = rows->kind;
      value.key = rows->key;
    }
    std::ranges::sort(value.versions, std::greater{}, &StoredValue::Version::number);
    take_shapes(value, shapes);
    found.values.push_back(std::move(value));
  }
  return found;
}

std::optional<StoredShapes> read_stored_shapes(std::string_view document) {
  if (document.empty()) return std::nullopt;
  try {
    auto all = shoal::decode<StoredShapes>(shoal::json, document);
    const auto is_valid = is_index_of(all.shapes);
    const auto is_valid_collection = [&](const StoredShapes::Collection& collection) {
      return is_valid(collection.value) && std::ranges::all_of(collection.key, is_valid);
    };
    if (std::ranges::all_of(all.collections, is_valid_collection) && have_valid_indexes(all.shapes) &&
        std::ranges::all_of(all.values, is_valid, &StoredShapes::Value::value))
      return all;
    return std::nullopt;
  } catch (const DecodeError&) {
    return std::nullopt;
  }
}

bool have_same_shapes(std::string_view type, std::string_view document, std::string_view other_document) {
  const std::optional<StoredShapes> one = read_stored_shapes(document);
  const std::optional<StoredShapes> other = read_stored_shapes(other_document);
  if (!one || !other) return false;
  const TypeShapes shapes = one->of(type);
  return shapes.values.empty() ? document == other_document : shapes == other->of(type);
}

}  // namespace shoal::modules
