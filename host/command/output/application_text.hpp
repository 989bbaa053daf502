#pragma once
// These functions format the plans, the revisions and the state of an application.

#include <string>
#include <vector>

#include "host/api/application.hpp"

namespace shoal::command {

// The revision numbers, a line for each change, and the missing consents with the losses that they accept.
std::string application_plan_text(const management::ApplicationPlan& plan);
// Reports that a command gives the missing consents by itself, with the losses that they accept.
std::string granted_consents_text(const management::ApplicationPlan& plan);

// Returns the command line that carries out a plan: `arguments` with the missing options, quoted for a shell.
std::string consenting_command(std::vector<std::string> arguments, const std::vector<std::string>& consents);

// One line without a line break, which says what the members are waiting for.
std::string convergence_text(const management::ApplicationOverview& overview);

std::string application_text(const management::ApplicationOverview& overview);
// The revision as an application's file. Unprintable characters are written as TOML escapes.
std::string application_file_text(const management::ApplicationOverview& overview);
std::string revisions_text(const management::ApplicationHistory& history);

}  // namespace shoal::command
