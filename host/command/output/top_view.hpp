#pragma once
// top_page formats the screen of `shoal top`, which shows what the dashboard's overview shows.

#include <string>

#include "host/api/overview.hpp"

namespace shoal::command {

std::string top_page(const management::Overview& overview, const management::TotalsHistory& history);

}  // namespace shoal::command
