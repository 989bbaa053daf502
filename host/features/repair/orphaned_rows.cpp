// Reports and deletes orphaned rows: those of a collection that no loaded version of a module declares.

#include <fmt/core.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <map>
#include <mutex>
#include <set>
#include <utility>

#include "host/engine/lane.hpp"
#include "host/features/repair/lane/row_drops.hpp"
#include "host/features/repair/repair.hpp"
#include "host/modules/stored_shapes.hpp"
#include "shoal/base/shell_word.hpp"

namespace shoal::control {

namespace {

// Knows which collections the loaded versions of a type declare. A version without shapes may have any.
class DeclaredCollections {
 public:
  explicit DeclaredCollections(const engine::OpenType& type) : type_(type.name) {
    const auto rollout = type.rollout->current();
    may_have_any_ = rollout->old_type == nullptr;
    for (const auto& version : {rollout->old_type, rollout->second()}) {
      if (version == nullptr || !version->behaviour.has_rows()) continue;
      auto shapes = modules::read_stored_shapes(version->generation->stored_shapes());
      may_have_any_ = may_have_any_ || !shapes;
      if (shapes) shapes_.push_back(std::move(*shapes));
    }
  }

  bool has(const std::string& collection) const {
    return may_have_any_ || std::ranges::any_of(shapes_, [&](const modules::StoredShapes& shapes) {
             return shapes.find(type_, collection) != nullptr;
           });
  }

 private:
  const std::string type_;
  std::vector<modules::StoredShapes> shapes_;
  bool may_have_any_ = false;
};

class OrphanMonitor {
 public:
  explicit OrphanMonitor(const HostParts& host) : host_(host) {}

  // [control]
  void poll(Features::Clock::time_point now) {
    if (now < due_) return;
    std::unique_lock lock(census_->mutex);
    if (census_->is_running) return;
    due_ = now + std::chrono::seconds(2);
    census_->warnings = warnings_of(census_->counts);
    census_->is_running = true;
    const Drops drops = std::exchange(census_->drops, {});
    lock.unlock();
    for (const auto& [type, collection] : drops) continue_drop(type, collection);
    host_.lanes.gather<Count>(&count_rows, [census = census_](const std::vector<Count>& counts) {
      const std::lock_guard of_lane(census->mutex);
      census->counts.clear();
      for (const Count& one : counts) {
        if (one.rows.count > 0) census->counts[one.type][one.rows.name] += one.rows.count;
        if (one.is_dropping) census->drops.emplace(one.type, one.rows.name);
      }
      census->is_running = false;
    });
  }

  // [any-thread]
  void add_warnings(HostHealth::Issues& issues) const {
    const std::lock_guard lock(census_->mutex);
    issues.insert(issues.end(), census_->warnings.begin(), census_->warnings.end());
  }

 private:
  struct Count {
    std::string type;
    engine::Rows::Collection rows;
    bool is_dropping = false;
  };
  using Drops = std::set<std::pair<std::string, std::string>>;               // types and collections
  using Counts = std::map<std::string, std::map<std::string, std::size_t>>;  // by type and collection
  struct Census {
    std::mutex mutex;
    bool is_running = false;
    Counts counts;
    Drops drops;
    HostHealth::Issues warnings;
  };

  static std::vector<Count> count_rows(engine::Lane& lane) {
    std::vector<Count> counts;
    for (const auto& [log, durable] : lane.core().ctx.shards.durable()) {  // `for_each` would wake them
      const engine::Shard& shard = *durable.shard;
      if (!shard.is_open()) continue;
      for (const engine::Rows::Collection& rows : shard.journal()->rows().collections()) {
        counts.push_back({shard.type().name, rows});
      }
      for (const auto& [name, value] :
           shard.journal()->annotations().of(journal::AnnotationKind::dropping_rows))
        counts.push_back({shard.type().name, {name}, true});
    }
    return counts;
  }

  // Takes up a deletion that a restart, a move or a rollout has interrupted.
  void continue_drop(const std::string& name, const std::string& collection) const {
    const auto type = host_.types.find(name);
    if (type == nullptr) return;
    const std::uint64_t rollout = type->rollout->number();
    const bool is_declared = DeclaredCollections(*type).has(collection);
    host_.lanes.on_each_lane([number = type->number, collection, rollout, is_declared](engine::Lane& lane) {
      auto& drops = lane.part<engine::RowDrops>();
      is_declared ? drops.cancel(number, collection) : drops.resume(number, collection, rollout);
    });
  }

  HostHealth::Issues warnings_of(const Counts& counts) const {
    HostHealth::Issues warnings;
    for (const auto& [name, collections] : counts) {
      const auto type = host_.types.find(name);
      if (type == nullptr) continue;
      const DeclaredCollections declared(*type);
      for (const auto& [collection, count] : collections) {
        if (declared.has(collection)) continue;
        warnings.push_back(
            {.code = "orphaned_rows",
             .message = fmt::format("type {} has rows that it no longer uses", name),
             .cause = fmt::format(
                 "this host has {} rows of the collection '{}', which the module no longer declares", count,
                 collection),
             .command = fmt::format("shoal type drop-rows {} {}", name, shell_word(collection)),
             .type = name});
      }
    }
    return warnings;
  }

  const HostParts& host_;
  Features::Clock::time_point due_;
  const std::shared_ptr<Census> census_ = std::make_shared<Census>();
};

Result<management::DroppingRows> drop_rows(const HostParts& host, const management::DropRows& request) {
  if (!host.types.known(request.type)) return host.shards.why_not_open(request.type);
  if (const auto type = host.types.find(request.type)) {
    const std::uint64_t rollout = type->rollout->number();
    if (DeclaredCollections(*type).has(request.collection)) {
      return error(ErrorCode::refused,
                   "a loaded version of type {} may use the collection '{}': load a version without it, and "
                   "wait for the end of its trial",
                   request.type, request.collection);
    }
    spdlog::info("type {}: deleting the rows of the collection '{}'", request.type, request.collection);
    host.lanes.on_each_lane(
        [number = type->number, collection = request.collection, rollout](engine::Lane& lane) {
          lane.part<engine::RowDrops>().add(number, collection);
          lane.part<engine::RowDrops>().resume(number, collection, rollout);
        });
  }
  return management::DroppingRows{request.type};
}

}  // namespace

void add_orphaned_rows(HostParts& host) {
  auto& monitor = host.features.make<OrphanMonitor>(host);
  host.features.on_poll(std::bind_front(&OrphanMonitor::poll, &monitor));
  host.health.add_warnings(std::bind_front(&OrphanMonitor::add_warnings, &monitor));
  host.routes.begin_section(management::Section::types);
  host.routes.add(management::endpoints::drop_rows, std::bind_front(drop_rows, std::cref(host)));
}

}  // namespace shoal::control
