#pragma once
// These functions format lists of JSON objects as text tables. Here a "member" is a field of a JSON object.

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

namespace shoal::command {

// Returns an empty list if the member is missing or is not a list.
const nlohmann::ordered_json& list_of(const nlohmann::ordered_json& object, const char* name);

// Formats a value as one printable cell: strings without quotes, lists joined with commas, and "-" for null
// or an empty list.
std::string cell_of(const nlohmann::ordered_json& value);
// Formats a member of an object as a cell. A missing member is shown as "-".
std::string cell_of(const nlohmann::ordered_json& object, const char* member);

struct Column {
  const char* heading;
  const char* member;
};

// Returns a table with one row for each element of the document's member `list`. The result is empty if that
// list is missing or empty.
std::string table_of(const nlohmann::ordered_json& document, const char* list,
                     const std::vector<Column>& columns);

}  // namespace shoal::command
