#pragma once
// A type is *timed* if it runs on event time: its sources have `time`, or it has `upstream` types. A
// *pipeline* is a set of timed types that `upstream` connects, directly or indirectly and in either
// direction.

#include <string>
#include <string_view>
#include <vector>

#include "host/config/config.hpp"

namespace shoal::config {

struct Pipeline {
  // Both lists have names, and are sorted.
  std::vector<std::string> types;
  std::vector<std::string> sources;
};

bool is_timed(const Config& config, std::string_view type);
// Returns the pipeline that the type is part of, which is empty if the type is not timed.
Pipeline pipeline_of(const Config& config, std::string_view type);

}  // namespace shoal::config
