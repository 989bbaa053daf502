#pragma once
// This function formats the outcome of an edit for `shoal entity set` and `shoal entity import`.

#include <string>

#include "host/api/edits.hpp"

namespace shoal::command {

// Returns one indented line for each changed field.
std::string edited_fields_text(const management::EditOutcome& outcome);

}  // namespace shoal::command
