#pragma once
// CsvRowEncoder converts a CSV row to a JSON object, in the header's column order. A field that matches
// JSON's number grammar is copied verbatim as a number (so `9E`, `007` and `+1` are strings). `NA` and the
// empty field become null, and everything else becomes a string. Quoting in the CSV file does not affect the
// type.

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "shoal/base/result.hpp"

namespace shoal::kafka {

bool is_json_number(std::string_view text);

bool is_null_field(std::string_view field);

// Not thread-safe. Errors name the column; the caller adds the line.
class CsvRowEncoder {
 public:
  // The columns' names must be UTF-8.
  static Result<CsvRowEncoder> create(std::span<const std::string> columns);

  // The result is valid until the next call. Requires: one field per column.
  Result<std::string_view> encode(std::span<const std::string_view> fields);

 private:
  explicit CsvRowEncoder(std::vector<std::string> openings) : openings_(std::move(openings)) {}

  std::vector<std::string> openings_;  // the prefix of each value: `{"year":`, `,"month":`
  std::string object_;
};

}  // namespace shoal::kafka
