#include "host/command/output/edit_text.hpp"

#include <fmt/core.h>

#include "host/command/output/text_table.hpp"

namespace shoal::command {

std::string edited_fields_text(const management::EditOutcome& outcome) {
  const auto shown = [](const std::string& json) { return json.empty() ? "(none)" : printable(json); };
  std::string text;
  for (const management::JsonChange& change : outcome.changes) {
    text += fmt::format("  {}: {} -> {}\n", change.field.empty() ? "value" : printable(change.field),
                        shown(change.before), shown(change.after));
  }
  return text;
}

}  // namespace shoal::command
