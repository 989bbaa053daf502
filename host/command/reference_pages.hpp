#pragma once
// These functions generate the pages of docs/reference, as Markdown, from the declarations of commands,
// configuration keys and metrics.

#include <string>

#include "host/command/completion.hpp"

namespace shoal::command {

std::string commands_reference(const CommandDescription& root);
std::string configuration_reference();
std::string metrics_reference();

}  // namespace shoal::command
