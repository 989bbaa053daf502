#include "host/sources/saved_seeks.hpp"

#include <fmt/core.h>

#include <sstream>

#include "host/config/names.hpp"
#include "host/config/type_settings.hpp"
#include "host/process/data_directory.hpp"
#include "host/process/state_file.hpp"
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

Result<SeekTargets> saved_seeks(const config::Config& config, const std::string& source) {
  SeekTargets targets;
  const auto take_line = [&targets](const std::string& line) {
    std::istringstream words(line);
    std::string topic;
    Partition partition;
    Offset offset;
    if (!(words >> topic >> partition.value >> offset.value) || !words.eof()) return false;
    targets[{topic, partition}] = offset;
    return config::topic_problem(topic).empty();
  };
  SHOAL_TRYV(process::read_state_lines(
      process::seek_file(config, source),
      "the source starts as configured, unless you repeat 'shoal source seek' before you resume it",
      take_line));
  return targets;
}

Result<void> save_seeks(const config::Config& config, const config::Source& source, SeekTargets targets) {
  if (starts_at_own_position(config, source)) return success();
  SHOAL_TRY(saved, saved_seeks(config, source.name));
  targets.merge(saved);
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
