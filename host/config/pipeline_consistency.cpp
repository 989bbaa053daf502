#include "host/config/pipeline_consistency.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "host/config/pipelines.hpp"
#include "host/config/type_settings.hpp"

namespace shoal::config {
namespace {

void check_source_time(const Config& config, const Source& source, const Origin& place,
                       std::vector<Problem>& problems) {
  const auto report = [&](const std::string& text) {
    problems.push_back({place, fmt::format("source '{}' {}", source.name, text)});
  };
  if (!source.time.is_on()) {
    if (is_timed(config, source.type)) {
      return report(
          fmt::format("has no `time`, but type '{}' runs on event time: set `time`, `lateness` and "
                      "`idle_after`, or feed another type",
                      source.type));
    }
    for (const auto& [key, is_set] : {std::pair{"lateness", source.has_lateness},
                                      {"idle_after", source.has_idle_after},
                                      {"late_records", source.time.late_records == LateRecords::run}}) {
      if (is_set) report(fmt::format(R"(has `{}`, but no `time`: set time = "timestamp" or "message")", key));
    }
    return;
  }
  if (!source.has_lateness) {
    report(
        "has `time`, but no `lateness`: set it to how far the records of a partition may be out of order, "
        "such as \"1m\"");
  }
  if (!source.has_idle_after) {
    report(
        "has `time`, but no `idle_after`: set it to how long a silent partition may delay the results, such "
        "as \"5m\", or to \"never\". Afterwards, the other partitions advance the watermark without it");
  }
  if (source.joins_group())
    report("has `time`, so its partitions must follow their shards: remove assignment = \"group\"");
  if (durability_of(config, source.type) == Durability::none) {
    report(fmt::format("has `time`, but type '{0}' has no log for its watermarks: set types.{0}.durability",
                       source.type));
  }
}

// Returns the types through which `sender` reaches `receiver`, as in "a -> b -> c", or an empty string.
std::string upstream_path(const Config& config, const std::string& sender, const std::string& receiver) {
  std::vector<std::pair<std::string, std::string>> open{{receiver, receiver}};
  std::set<std::string> seen;
  while (!open.empty()) {
    const auto [type, path] = std::move(open.back());
    open.pop_back();
    for (const std::string& next : settings_of(config, type).upstream) {
      std::string longer = fmt::format("{} -> {}", next, path);
      if (next == sender) return longer;
      if (seen.insert(next).second) open.emplace_back(next, std::move(longer));
    }
  }
  return "";
}

void check_upstream(const Config& config, const EntityType& type, std::vector<Problem>& problems) {
  const auto report = [&](const std::string& text) {
    problems.push_back({Origin{}, fmt::format("types.{}.upstream {}", type.name, text)});
  };
  if (!type.upstream.empty() && type.durability == Durability::none)
    report(fmt::format("requires a log for the type's watermarks: set types.{}.durability", type.name));
  std::set<std::string> seen;
  for (const std::string& name : type.upstream) {
    const EntityType* heir = type_of_log(config, name);
    if (!seen.insert(name).second) {
      report(fmt::format("lists {} twice", name));
    } else if (heir != nullptr && heir->name != name) {
      report(fmt::format("names {}, which was renamed: write {}", name, heir->name));
    } else if (settings_of(config, name).name.empty() && !has_source(config, name)) {
      report(fmt::format("names {0}, which is unknown: correct the name, or add [types.{0}]", name));
    } else if (!is_timed(config, name)) {
      report(fmt::format(
          "names {0}, which does not run on event time: set `time` in its sources, or set types.{0}.upstream",
          name));
    }
  }
  if (const std::string cycle = upstream_path(config, type.name, type.name); !cycle.empty())
    report(fmt::format("forms the cycle {}, in which no watermark could advance: remove one of its entries",
                       cycle));
}

// A reader waits until the replica's sources have caught up, and alignment makes them wait for the reader.
void check_pipeline_reads(const Config& config, const EntityType& type, std::vector<Problem>& problems) {
  for (const std::string& read : type.reads) {
    if (!has_source(config, read) || std::ranges::count(pipeline_of(config, type.name).types, read) == 0)
      continue;
    problems.push_back(
        {Origin{},
         fmt::format("types.{0}.reads names {1}, which feeds the same pipeline, so the two types could wait "
                     "for each other: remove it from the list, or take {1} out of the pipeline",
                     type.name, read)});
  }
}

}  // namespace

void check_pipelines(const Config& config, const Places& places, std::vector<Problem>& problems) {
  for (std::size_t i = 0; i < config.sources.size(); ++i)
    check_source_time(config, config.sources[i], place_of(places, "sources", i), problems);
  for (const EntityType& type : config.types) {
    check_upstream(config, type, problems);
    check_pipeline_reads(config, type, problems);
  }
}

}  // namespace shoal::config
