#pragma once
// These functions merge and compare JSON values as text, so that numbers keep all their digits. The arguments
// must have passed `check_json`. A duplicate name causes invalid_argument. [any-thread]

#include <string>
#include <string_view>
#include <vector>

#include "shoal/base/result.hpp"

namespace shoal::management {

// Applies a JSON merge patch (RFC 7396).
Result<std::string> merge_patch(std::string_view target, std::string_view patch);

struct JsonChange {
  std::string field;   // a path such as `legs[2].dest`; empty for the whole value
  std::string before;  // JSON, or empty if the field is added
  std::string after;   // JSON, or empty if the field is removed
};

// Returns the fields whose text differs. An empty argument stands for an absent value. The common end of two
// arrays is skipped, so that removing an element does not change all later ones. Paths are cut at 256 bytes.
Result<std::vector<JsonChange>> json_changes(std::string_view before, std::string_view after);

}  // namespace shoal::management
