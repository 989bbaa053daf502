#include "host/sources/saved_seeks.hpp"

#include <fmt/core.h>

#include <fstream>

#include "host/config/type_settings.hpp"
#include "host/process/data_directory.hpp"
#include "shoal/base/files.hpp"

namespace shoal::sources {
namespace {

// The cases mirror StartOffsets::beginnings.
bool starts_at_own_position(const config::Config& config, const config::Source& source) {
  if (durability_of(config, source.type) != config::Durability::none) return true;
  if (source.offsets == config::OffsetStorage::none) return false;
  const bool has_own_start = source.start != config::Start::committed || !source.start_offsets.empty();
  return !has_own_start || config.cluster.is_on() || source.joins_group();
}

}  // namespace

SeekTargets saved_seeks(const config::Config& config, const std::string& source) {
  SeekTargets targets;
  std::ifstream in(process::seek_file(config, source));
  std::string topic;
  Partition partition;
  for (Offset offset; in >> topic >> partition.value >> offset.value;) targets[{topic, partition}] = offset;
  return targets;
}

Result<void> save_seeks(const config::Config& config, const config::Source& source, SeekTargets targets) {
  if (starts_at_own_position(config, source)) return success();
  targets.merge(saved_seeks(config, source.name));
  std::string text;
  for (const auto& [partition, offset] : targets)
    text += fmt::format("{} {} {}\n", partition.first, partition.second.value, offset.value);
  return replace_file(process::seek_file(config, source.name), text);
}

void forget_seeks(const config::Config& config, const std::string& source) {
  std::error_code ignored;
  std::filesystem::remove(process::seek_file(config, source), ignored);
}

}  // namespace shoal::sources
