#include "host/features/memory/memory_health.hpp"

#include <fmt/core.h>

namespace shoal::control {

namespace {

// Returns nothing, which selects the code's own advice, if no type keeps its entities. A type with one entity
// per shard, such as a worker, does not count.
std::string memory_advice(const HostParts& host) {
  std::string kept;
  for (const auto& type : host.types.all()) {
    if (!type->is_shed && type->sum(&engine::TypeCounters::entities) > type->shard_count)
      kept += (kept.empty() ? "" : ", ") + type->name;
  }
  if (kept.empty()) return "";
  return fmt::format(
      "restart with more memory and a higher node.memory_limit, or set on_memory_pressure = "
      "\"passivate\" for those of these types whose state can be restored: {}",
      kept);
}

}  // namespace

void add_memory(HostParts& host, const MemoryShedder& shedder) {
  host.health.add_warnings([&](HostHealth::Issues& issues) {
    const auto memory = shedder.status();
    if (memory.used_bytes <= memory.limit_bytes) return;
    issues.push_back({.code = "memory_over_limit",
                      .cause = fmt::format("{} MiB are in use, and the limit is {} MiB",
                                           memory.used_bytes >> 20U, memory.limit_bytes >> 20U),
                      .next_step = memory_advice(host)});
  });
  host.health.add_status([&](management::Status& status) {
    status.memory = shedder.status();
    for (const auto& type : host.types.all())
      status.memory.shed_total += type->sum(&engine::TypeCounters::shed);
  });
}

}  // namespace shoal::control
