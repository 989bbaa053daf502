#include "tests/sim/hosts/host_types.hpp"

#include "tests/sim/hosts/replica_oracle.hpp"
#include "tests/sim/hosts/worker_oracle.hpp"
#include "tests/sim/lanes/diary_module.hpp"
#include "tests/sim/pipelines/pipelines.hpp"

namespace shoal::sim::hosts {

namespace {

struct LoadedModules {
  LoadedModules() {
    SHOAL_ASSERT(registry.load(tests::test_module("diary"), {}, {}).has_value());
    SHOAL_ASSERT(registry.load(tests::test_module("script"), {}, {}).has_value());
    SHOAL_ASSERT(registry.load(tests::test_module("ticker"), {}, {}).has_value());
    SHOAL_ASSERT(registry.load(tests::test_module("mirror"), {}, {}).has_value());
  }
  tests::TestDirectory directory;
  modules::Registry registry{modules::Registry::Options{
      directory / "copies", [](shoal_log_level, std::string_view, std::string_view) {}, "0.1.0"}};
};

const modules::Registry& loaded_modules() {
  static const LoadedModules modules;
  return modules.registry;
}

}  // namespace

engine::TypePolicy policy_of(const Plan& plan, const modules::EntityType& type) {
  engine::TypePolicy policy;
  if (plan.is_paced)
    policy.intervals = {50 * engine::ns_per_ms, 200 * engine::ns_per_ms, 1'000 * engine::ns_per_ms};
  if (plan.has_replicas && type.name == type_names[2]) {
    policy.replica_bytes_max = replica_bytes_max;
    policy.source_count = 1;
  }
  if (type.name == mirror_type.name) policy.change_message = modules::message_number("changed");
  policy.joins_by_timestamp = plan.workload == Workload::growth;
  if (policy.joins_by_timestamp && type.name != type_names[0]) policy.source_count = 1;
  policy.requests.window_ms = pipelines::unlimited_ms;
  if (const WorkerType* workers = find_worker_type(type.name)) {
    policy.has_workers = true;
    policy.durability = workers->durability;
    policy.is_local = workers->is_local;
    policy.failure.backoff_max_ms = policy.failure.backoff_min_ms;
  } else if (type.find_message(modules::message_number("bye")) != nullptr) {
    policy.stop_message = modules::message_number("bye");
    policy.stop_timeout = std::chrono::milliseconds(200);
  } else if (type.name != type_names[0]) {
    policy.durability = type.name == type_names[1] ? engine::Durability::events : engine::Durability::state;
    if (plan.is_large && !policy.is_replicated()) policy.passivate_after = std::chrono::milliseconds(300);
  }
  return policy;
}

Replacements::Types types_of(const Plan& plan) {
  const modules::Registry& loaded = plan.has_pipelines() ? pipelines::stage_modules() : loaded_modules();
  Replacements::Types types;
  for (std::size_t type = 0; type < plan.type_count(); ++type)
    types.push_back((type > 0 && plan.has_rows() ? diary_with_rows() : loaded).find_type(type_names[type]));
  for (const WorkerType& type : worker_types_of(plan)) types.push_back(loaded_modules().find_type(type.name));
  return types;
}

}  // namespace shoal::sim::hosts
