#include "host/config/pipelines.hpp"

#include <algorithm>

#include "host/config/type_settings.hpp"

namespace shoal::config {

bool is_timed(const Config& config, std::string_view type) {
  return !settings_of(config, type).upstream.empty() ||
         std::ranges::any_of(config.sources, [type](const Source& source) {
           return source.type == type && source.time.is_on();
         });
}

Pipeline pipeline_of(const Config& config, std::string_view type) {
  if (!is_timed(config, type)) return {};
  Pipeline pipeline{{std::string(type)}, {}};
  const auto has = [&pipeline](const std::string& name) {
    return std::ranges::count(pipeline.types, name) > 0;
  };
  for (std::size_t known = 0; known < pipeline.types.size();) {
    known = pipeline.types.size();
    for (const EntityType& receiver : config.types) {
      for (const std::string& sender : receiver.upstream) {
        if (has(sender) != has(receiver.name)) pipeline.types.push_back(has(sender) ? receiver.name : sender);
      }
    }
  }
  for (const Source& source : config.sources) {
    if (has(source.type)) pipeline.sources.push_back(source.name);
  }
  std::ranges::sort(pipeline.types);
  std::ranges::sort(pipeline.sources);
  return pipeline;
}

}  // namespace shoal::config
