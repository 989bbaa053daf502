#include "host/http/request_parser.hpp"

#include <algorithm>
#include <string>
#include <vector>

#include "host/api/json_codec.hpp"
#include "host/api/percent.hpp"
#include "host/http/request_guard.hpp"
#include "shoal/detail/byte_order_mark.hpp"
#include "shoal/detail/names.hpp"

namespace shoal::management {
namespace {

Result<std::string> well_encoded(std::optional<std::string> decoded) {
  if (decoded) return std::move(*decoded);
  return error(ErrorCode::invalid_argument, "a % in the URL is not followed by two hex digits");
}

Result<void> parse_path_parameter(std::string_view encoded, const Field& field) {
  SHOAL_TRY(text, well_encoded(percent_decode(encoded)));
  Result<void> read = read_parameter(text, field);
  if (field.resource.empty()) return read;
  if (read && (field.value.kind() != Value::Kind::string || shoal::detail::is_type_name(text))) return read;
  return error(ErrorCode::not_found, "there is no {} \"{}\"", field.resource, percent_encode(text));
}

Result<void> parse_path(std::string_view path, std::span<const std::string_view> segments,
                        std::span<const Field> fields) {
  const std::vector<std::string_view> pattern = split_path(path);
  for (std::size_t index = 0; index < pattern.size(); ++index) {
    if (parameter_name(pattern[index]).empty()) continue;
    std::string encoded(segments[index]);
    if (index + 1 == pattern.size()) {
      for (const std::string_view more : segments.subspan(index + 1)) encoded.append("/").append(more);
    }
    SHOAL_TRYV(parse_path_parameter(encoded, fields.front()));
    fields = fields.subspan(1);
  }
  return success();
}

Error unknown_parameter(std::string_view name, std::span<const Field> fields) {
  if (fields.empty()) return error(ErrorCode::invalid_argument, "this endpoint takes no query parameters");
  std::string known;
  for (const Field& field : fields) known.append(known.empty() ? "" : ", ").append(field.name);
  return error(ErrorCode::invalid_argument, "unknown parameter \"{}\": the known parameters are {}", name,
               known);
}

// A bool parameter without a value is true.
Result<void> parse_query_parameter(std::string_view text, const Field& field) {
  if (field.value.kind() == Value::Kind::boolean && text.empty()) return read_parameter("true", field);
  SHOAL_TRY(decoded, well_encoded(query_decode(text)));
  return read_parameter(decoded, field);
}

Result<void> parse_query(std::string_view query, std::span<const Field> fields) {
  std::vector<std::string_view> seen;
  while (!query.empty()) {
    const std::string_view parameter = query.substr(0, query.find('&'));
    query.remove_prefix(std::min(query.size(), parameter.size() + 1));
    const std::string_view name = parameter.substr(0, parameter.find('='));
    const auto field = std::ranges::find(fields, name, &Field::name);
    if (field == fields.end()) return unknown_parameter(name, fields);
    if (std::ranges::count(seen, name) == 0) {
      seen.push_back(name);
    } else if (field->value.kind() != Value::Kind::list) {
      return error(ErrorCode::invalid_argument, "the parameter \"{}\" appears twice", name);
    }
    SHOAL_TRYV(parse_query_parameter(parameter.substr(std::min(parameter.size(), name.size() + 1)), *field));
  }
  for (const Field& field : fields) {
    if (!field.is_optional && std::ranges::count(seen, field.name) == 0) return missing_field(field);
  }
  return success();
}

}  // namespace

Result<void> parse_request(const Operation& operation, const Request& request,
                           std::span<const std::string_view> segments, Value into) {
  const RequestFields fields = locate_fields(operation, into);
  SHOAL_TRYV(parse_path(operation.path, segments, fields.path));
  const std::size_t question = request.target.find('?');
  SHOAL_TRYV(
      parse_query(question == std::string::npos ? "" : request.target.substr(question + 1), fields.query));
  if (!has_body(operation)) return success();
  if (!operation.body_field.empty()) {
    const Field& body = fields.body.front();
    body.value.string() = body.encoding == Field::Encoding::json
                              ? shoal::detail::without_byte_order_mark(request.body)
                              : request.body;
    return success();
  }
  if (operation.accepts_form && is_form(request)) return parse_query(request.body, fields.body);
  return read_request(shoal::detail::without_byte_order_mark(request.body), fields.body);
}

}  // namespace shoal::management
