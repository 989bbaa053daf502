#include "host/config/source_keys.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "host/config/type_settings.hpp"

namespace shoal::config {

std::string_view suffix_of(std::string_view partitioner) {
  return partitioner.substr(std::min(partitioner.find('-'), partitioner.size()));
}

std::optional<std::string_view> fitting_suffix(const Source& source) {
  if (source.has_id_in_message()) return std::nullopt;
  if (source.key_format == "string" || source.key_format == "uuid") return "";
  if (source.key_format == "int") return "-int";
  if (source.key_format == "long") return "-long";
  return std::nullopt;
}

// The result must not depend on the order of the sources.
std::optional<std::string_view> fitting_suffix(std::span<const Source> sources, std::string_view type) {
  std::optional<std::string_view> least;
  for (const Source& source : sources) {
    const auto suffix = fitting_suffix(source);
    if (source.type == type && suffix && (!least || *suffix < *least)) least = suffix;
  }
  return least;
}

std::string why_keys_scatter(const Config& config, const Source& source) {
  if (source.has_id_in_message()) return "id = \"message\"";
  const EntityType& type = settings_of(config, source.type);
  // With "number", the producers compute the partition from the id, however they serialize it.
  if (type.has_workers() || type.shards == 1U || type.partitioner == "number") return "";
  std::string setting = fmt::format("key_format = \"{}\"", source.key_format);
  const auto suffix = fitting_suffix(source);
  if (!suffix) return setting;
  if (type.partitioner == "auto") {
    if (suffix == fitting_suffix(config.sources, source.type)) return "";
    return setting + ", unlike another source of its type";
  }
  const std::string fitting = type.partitioner.substr(0, type.partitioner.find('-')).append(*suffix);
  if (fitting == type.partitioner) return "";
  return fmt::format(R"({}, which matches the partitioner "{}" and not "{}")", setting, fitting,
                     type.partitioner);
}

std::string key_module_format(const Source& source) {
  const bool needs_none = source.has_id_in_message() || fitting_suffix(source) || source.key_format == "json";
  return needs_none ? "" : source.key_format;
}

}  // namespace shoal::config
