#include "host/features/repair/source_operations.hpp"

#include <algorithm>
#include <utility>

#include "host/config/names.hpp"
#include "host/config/type_settings.hpp"
#include "host/engine/lane.hpp"
#include "host/features/repair/lane/source_commands.hpp"
#include "host/features/repair/pipeline_reset.hpp"
#include "host/features/repair/repair.hpp"
#include "host/features/repair/routes/repair_routes.hpp"
#include "host/process/data_directory.hpp"
#include "host/process/state_file.hpp"
#include "host/sources/partition_name.hpp"
#include "host/sources/saved_seeks.hpp"
#include "journal/crc32c.hpp"
#include "journal/hex.hpp"
#include "shoal/base/files.hpp"

namespace shoal::control {

Result<void> restore_paused_sources(const config::Config& config, engine::LaneGroup& lanes) {
  if (config.cluster.is_on()) return success();
  std::set<std::string> names;
  SHOAL_TRYV(process::read_state_lines(
      process::paused_sources_file(config),
      "all paused sources resume at the next start, and their saved seeks are lost",
      [&names](const std::string& name) {
        names.insert(name);
        return config::element_name_problem(engine::PausedSources::name_in(name)).empty();
      }));
  lanes.set_paused_sources(names);
  for (const std::string& name : lanes.paused_sources()) SHOAL_TRYV(sources::saved_seeks(config, name));
  return success();
}

void follow_source_names(const config::Config& config, engine::LaneGroup& lanes) {
  engine::PausedSources::Streams streams;
  for (const config::Source& source : config.sources) {
    for (const std::string& topic : source.topics) {
      const std::string stream =
          fmt::format("{} {} {}", log_name_of(config, source.type), source.offsets_name, topic);
      streams[source.name].push_back(journal::hex(journal::crc32c(stream), 8));
    }
  }
  lanes.set_source_streams(std::move(streams));
}

SourceOperations::~SourceOperations() {
  is_stopping_ = true;
  seeker_.drain();
}

void SourceOperations::poll() {
  for (const std::string& name : std::exchange(paused_, parts_.lanes->paused_sources())) {
    if (!paused_.contains(name)) sources::forget_seeks(*parts_.config->get(), name);
  }
}

Result<SourceSeek::Source> SourceOperations::find(const std::string& source) const {
  std::string names;
  std::vector<engine::SourceIndex> indexes;
  if (parts_.sources != nullptr) indexes = parts_.sources->indexes();
  for (const engine::SourceIndex index : indexes) {
    const auto known = parts_.sources->settings_of(index);
    if (known == nullptr) continue;
    if (known->name == source) return SourceSeek::Source{index, known};
    names.append(names.empty() ? "" : ", ").append(known->name);
  }
  return error(ErrorCode::not_found, "this host has no source with that name; it has: {}",
               names.empty() ? "none" : names);
}

Result<std::string> SourceOperations::type_of(const std::string& source) {
  SHOAL_TRY(found, find(source));
  return found.settings->type;
}

management::SourceNames SourceOperations::entries_to_pause(management::SourceNames names) {
  return {parts_.lanes->pauses().to_pause(names.sources)};
}

management::SourceNames SourceOperations::entries_to_resume(management::SourceNames names) {
  return {parts_.lanes->pauses().to_resume(names.sources)};
}

void SourceOperations::pause(management::SourceNames names,
                             management::Callback<management::SourceNames> done) {
  change_paused(
      [names](std::set<std::string>& paused) { paused.insert(names.sources.begin(), names.sources.end()); },
      done);
}

void SourceOperations::resume(management::SourceNames names,
                              management::Callback<management::SourceNames> done) {
  change_paused(
      [names](std::set<std::string>& paused) {
        for (const std::string& name : names.sources) paused.erase(name);
      },
      done);
}

void SourceOperations::change_paused(std::function<void(std::set<std::string>&)> change,
                                     const management::Callback<management::SourceNames>& done) {
  const bool is_queued = control_.put([this, change = std::move(change), done] {
    std::set<std::string> paused = parts_.lanes->pauses().entries;
    change(paused);
    std::string text;
    for (const std::string& name : paused) text += name + '\n';
    if (const auto written = replace_file(process::paused_sources_file(*parts_.config->get()), text);
        !written)
      return done(written.error());
    parts_.lanes->set_paused_sources(paused);
    poll();
    done(management::SourceNames{{paused.begin(), paused.end()}});
  });
  if (!is_queued) done(error(ErrorCode::overloaded, "the control queue is full: try again"));
}

void SourceOperations::inspect(const std::string& source,
                               management::Callback<management::SourceOnHost> done) {
  const auto found = find(source);
  if (!found) return done(found.error());
  const engine::SourceIndex index = found.value().index;
  const management::SourceOnHost start{.id = parts_.config->get()->node.name,
                                       .is_paused = parts_.lanes->paused_sources().contains(source),
                                       .partition_count = parts_.sources->partitions_of(index).size()};
  parts_.lanes->gather<engine::PartitionState>(
      [index](engine::Lane& lane) { return lane.part<engine::SourceCommands>().inspect(index); },
      [start, done = std::move(done)](const std::vector<engine::PartitionState>& all) {
        management::SourceOnHost host = start;
        for (const engine::PartitionState& one : all) {
          host.partitions.push_back(position_of(one));
          if (host.is_paused && !one.undrained.empty())
            host.obstacle = sources::name_of(one.topic, one.partition) + ": " + one.undrained;
        }
        done(std::move(host));
      });
}

template <class T>
void SourceOperations::run_on_seek_thread(std::function<T()> work, management::Callback<T> done) {
  if (is_seeking_.exchange(true))
    return done(error(ErrorCode::overloaded, "another seek is still running on this host: try again later"));
  seeker_.run([this, work = std::move(work), done = std::move(done)] {
    T outcome = work();
    is_seeking_ = false;
    done(std::move(outcome));
  });
}

void SourceOperations::seek(management::Seek seek, management::Callback<management::SourceOnHost> done) {
  const auto found = find(seek.source);
  if (!found) return done(found.error());
  run_on_seek_thread<management::SourceOnHost>(
      [this, source = found.value(), seek = std::move(seek)] {
        return SourceSeek(parts_, source, seek, is_stopping_).run();
      },
      std::move(done));
}

void SourceOperations::reset(management::PipelineReset reset,
                             management::Callback<management::PipelineOnHost> done) {
  run_on_seek_thread<management::PipelineOnHost>(
      [this, reset = std::move(reset)] { return reset_pipeline(parts_, reset, is_stopping_); },
      std::move(done));
}

void add_source_operations(HostParts& host) {
  const SourceSeek::Parts parts{&host.config, &host.lanes, &host.types, host.sources, host.store};
  auto& operations = host.features.make<SourceOperations>(parts, host.control);
  add_source_routes(host.routes, operations);
  host.features.on_poll([&operations](Features::Clock::time_point) { operations.poll(); });
}

}  // namespace shoal::control
