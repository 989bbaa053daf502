#pragma once
// What commands need in order to select entities by conditions. [main]

#include <functional>
#include <string>
#include <vector>

#include "host/api/listing.hpp"
#include "host/command/command.hpp"
#include "host/command/long_task.hpp"

namespace shoal::command {

// Adds the repeatable option --where.
Option add_where(const Command& command, std::vector<std::string>& conditions);

// Passes the decoded ids of each page to `visit`, until that fails. During a visit, `request.cursor` is where
// the page begins. Fails after the last page if some states could not be read.
Result<void> for_each_id_page(LongTask& task, management::ListingRequest& request,
                              const std::function<Result<void>(const std::vector<std::string>& ids)>& visit);

}  // namespace shoal::command
