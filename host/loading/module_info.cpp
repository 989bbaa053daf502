#include "host/loading/module_info.hpp"

namespace shoal::control {

management::ModuleInfo module_info_of(const modules::Registry::Begun& begun) {
  const modules::Generation& loaded = *begun.generation;
  management::ModuleInfo info{loaded.id(),
                              loaded.version(),
                              loaded.built_with(),
                              loaded.sha256(),
                              loaded.source(),
                              loaded.number().value,
                              {}};
  for (const auto& type : begun.types) info.types.push_back(type->name);
  for (const modules::Strategy& strategy : begun.strategies) info.strategies.push_back(strategy.name);
  for (const auto& format : begun.formats) info.formats.push_back(format->name);
  return info;
}

}  // namespace shoal::control
