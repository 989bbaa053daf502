#include "host/kafka/feed/csv_json.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "shoal/base/assert.hpp"
#include "shoal/detail/json_grammar.hpp"

namespace shoal::kafka {
namespace {

bool needs_no_escape(char character) {
  return character >= ' ' && character <= '~' && character != '"' && character != '\\';
}

// False if `text` is not UTF-8.
bool append_json_text(std::string& out, std::string_view text) {
  if (std::all_of(text.begin(), text.end(), needs_no_escape)) {
    out.append(1, '"').append(text).append(1, '"');
    return true;
  }
  try {
    out += nlohmann::json(text).dump();
    return true;
  } catch (const nlohmann::json::type_error&) {
    return false;
  }
}

}  // namespace

bool is_json_number(std::string_view text) {
  const char* const end = text.data() + text.size();
  return !text.empty() && shoal::detail::JsonGrammar(end).number(text.data()) == end;
}

bool is_null_field(std::string_view field) { return field.empty() || field == "NA"; }

Result<CsvRowEncoder> CsvRowEncoder::create(std::span<const std::string> columns) {
  std::vector<std::string> openings;
  for (const auto& column : columns) {
    std::string opening(1, openings.empty() ? '{' : ',');
    if (!append_json_text(opening, column)) {
      return error(ErrorCode::invalid_argument, "the name of column {} is not UTF-8: convert the file",
                   openings.size() + 1);
    }
    openings.push_back(opening + ':');
  }
  return CsvRowEncoder{std::move(openings)};
}

Result<std::string_view> CsvRowEncoder::encode(std::span<const std::string_view> fields) {
  SHOAL_ASSERT(fields.size() == openings_.size());
  object_.clear();
  for (std::size_t index = 0; index < fields.size(); ++index) {
    object_ += openings_[index];
    const auto field = fields[index];
    if (is_null_field(field)) {
      object_ += "null";
    } else if (is_json_number(field)) {
      object_ += field;
    } else if (!append_json_text(object_, field)) {
      const auto column = openings_[index].substr(1, openings_[index].size() - 2);
      return error(ErrorCode::invalid_argument, "the text in column {} is not UTF-8: convert the file",
                   column);
    }
  }
  object_ += '}';
  return std::string_view{object_};
}

}  // namespace shoal::kafka
