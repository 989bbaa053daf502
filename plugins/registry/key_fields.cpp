#include "key_fields.hpp"

#include <algorithm>
#include <utility>

#include "json_rules.hpp"
#include "shoal/detail/json_grammar.hpp"
#include "shoal/detail/json_writer.hpp"

namespace shoal::registry {
namespace {

// `seen` ends cycles of references.
bool allows_text(const JsonRule* rule, std::set<const JsonRule*>& seen) {
  if (rule == nullptr) return true;
  if (!seen.insert(rule).second || !rule->allows_type_of({{codecs::Node::Kind::text}})) return false;
  return rule->branches.empty() || std::ranges::any_of(rule->branches, [&](const JsonRule* branch) {
           return allows_text(branch, seen);
         });
}

bool is_number_or_boolean(std::string_view text) {
  if (text.empty() || text.starts_with('"') || text == "null") return false;
  const char* const end = text.data() + text.size();
  return detail::JsonGrammar(end).scalar(text.data()) == end;
}

// Removes the first part from the id of a composite key, and unescapes it into `part`.
std::string_view take_id_part(std::string_view& id, std::string& part) {
  part.clear();
  while (!id.empty() && id.front() != '/') {
    const bool is_slash = id.starts_with("%2F");
    part += is_slash ? '/' : id.front();
    id.remove_prefix(is_slash || id.starts_with("%25") ? 3 : 1);
  }
  if (!id.empty()) id.remove_prefix(1);
  return part;
}

}  // namespace

KeyFields::KeyFields(const Schema& schema, std::span<const int> indexes) {
  Buffer shape;
  try {
    schema.describe({.bytes = "", .indexes = indexes, .is_key = true}, shape);
  } catch (const DecodeError&) {
    return;  // the shape of an Avro union depends on the value
  }
  codecs::Document document;
  const codecs::Node* record = &document.parse(shape.view(), {.depth_max = 256});
  const JsonRules rules(*record);
  const JsonRule* rule = &rules.root();
  if (const codecs::Node* target = record->find("$ref")) {
    record = rules.resolve(target->text);
    rule = rule->branches.front();
  }
  const codecs::Node* properties = record == nullptr ? nullptr : record->find("properties");
  if (properties == nullptr) return;
  for (const codecs::Node& property : *properties) {
    std::set<const JsonRule*> seen;
    fields_.push_back({std::string(property.key), allows_text(rule->rule_of(property.key), seen)});
  }
}

std::string KeyFields::joined_names() const {
  std::string names;
  for (const Field& field : fields_) names.append(names.empty() ? "" : "/").append(field.name);
  return names;
}

void KeyFields::set_id_order(std::string_view names) {
  std::string name;
  auto next = fields_.begin();
  for (; next != fields_.end(); ++next) {
    const auto named = std::ranges::find(next, fields_.end(), take_id_part(names, name), &Field::name);
    if (named == fields_.end()) break;
    std::iter_swap(next, named);
  }
  if (next != fields_.end() || !names.empty())
    throw SchemaError("config.key_fields must name each of the key's fields once: \"" + joined_names() + '"');
  has_id_order_ = true;
}

void KeyFields::write_record(std::string_view id, std::string& scratch, Buffer& out) const {
  const bool is_composite = fields_.size() > 1;
  if (is_composite && !has_id_order_) {
    throw EncodeError(
        "the order of the id's parts is unknown: emit a JSON object, or set that order for this "
        "subject in config.key_fields of the module registry, such as \"" +
        joined_names() + '"');
  }
  if (is_composite && std::cmp_not_equal(std::ranges::count(id, '/') + 1, fields_.size()))
    throw EncodeError("the key must be a JSON object, or have the form " + joined_names());
  detail::JsonWriter writer(out, detail::Unwritable::refuse);
  writer.begin_object(fields_.size());
  for (const Field& field : fields_) {
    const std::string_view part = is_composite ? take_id_part(id, scratch) : id;
    writer.key(field.name);
    if (!field.is_text && is_number_or_boolean(part)) {
      writer.encoded(part);
    } else {
      writer.text(part);
    }
  }
  writer.end_object();
}

}  // namespace shoal::registry
