#include "host/api/endpoint.hpp"

#include <algorithm>

#include "host/api/json_codec.hpp"
#include "host/api/percent.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::management {
namespace {

std::string parameter_text(Value value) {
  return value.kind() == Value::Kind::string ? value.string() : write_json(value);
}

void append_query(std::string& query, const Field& field, Value value) {
  if (value.kind() == Value::Kind::optional || value.kind() == Value::Kind::list) {
    for (const Element& element : value.elements()) append_query(query, field, element.value);
  } else if (value.kind() != Value::Kind::boolean || value.boolean()) {
    const bool is_enum = value.kind() == Value::Kind::integer && !field.names.empty();
    query.append(query.empty() ? "?" : "&").append(field.name).append("=");
    query.append(is_enum ? name_of(field.names, value.integer()) : query_encode(parameter_text(value)));
  }
}

}  // namespace

RequestFields locate_fields(const Operation& operation, Value request) {
  std::vector<Field> rest = request.fields().all;
  RequestFields located;
  located.path.reserve(static_cast<std::size_t>(std::ranges::count(operation.path, '{')));
  for (const std::string_view segment : split_path(operation.path)) {
    const std::string_view name = parameter_name(segment);
    if (name.empty()) continue;
    const auto field = std::ranges::find(rest, name, &Field::name);
    SHOAL_ASSERT(field != rest.end());
    located.path.push_back(std::move(*field));
    rest.erase(field);
  }
  if (const auto body = std::ranges::find(rest, operation.body_field, &Field::name); body != rest.end()) {
    located.body.push_back(std::move(*body));
    rest.erase(body);
  }
  (has_body(operation) && located.body.empty() ? located.body : located.query) = std::move(rest);
  return located;
}

bool has_body(const Operation& operation) {
  return operation.method == Method::post || operation.method == Method::put;
}

std::vector<std::string_view> split_path(std::string_view path) {
  std::vector<std::string_view> segments;
  segments.reserve(static_cast<std::size_t>(std::ranges::count(path, '/')));
  while (!path.empty()) {
    path.remove_prefix(1);
    segments.push_back(path.substr(0, path.find('/')));
    path.remove_prefix(segments.back().size());
  }
  return segments;
}

std::string_view parameter_name(std::string_view segment) {
  return segment.starts_with('{') ? segment.substr(1, segment.find_first_of(".}") - 1) : std::string_view();
}

EncodedRequest encode_request(const Operation& operation, Value request) {
  const RequestFields fields = locate_fields(operation, request);
  std::string path;
  std::size_t next = 0;
  for (const std::string_view segment : split_path(operation.path)) {
    path += '/';
    path += parameter_name(segment).empty() ? std::string(segment)
                                            : percent_encode(parameter_text(fields.path[next++].value));
  }
  std::string query;
  for (const Field& field : fields.query) {
    if (!is_omitted(field)) append_query(query, field, field.value);
  }
  std::string body;
  if (has_body(operation))
    body = operation.body_field.empty() ? write_json(fields.body) : fields.body.front().value.string();
  return {method_names.at(static_cast<std::size_t>(operation.method)), path + query, std::move(body)};
}

void describe(Fields& fields, UnansweredMember& member) {
  fields.name("UnansweredMember", "A member that did not contribute to the reply.");
  fields.add("name", member.name, "The member's name.");
  fields.add("address", member.address, "The member's address.");
  fields.add("reason", member.reason, "Why its reply is missing.");
}

void add_unanswered(Fields& fields, Unanswered& unanswered) {
  fields.add("unanswered", unanswered, "The members that did not reply. Absent on a standalone host.")
      .optional();
}

}  // namespace shoal::management
