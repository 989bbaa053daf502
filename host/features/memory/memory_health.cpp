#include "host/features/memory/memory_health.hpp"

#include <fmt/core.h>

namespace shoal::control {

void add_memory(HostParts& host, const MemoryShedder& shedder) {
  host.health.add_warnings([&shedder](HostHealth::Issues& issues) {
    const auto memory = shedder.status();
    if (memory.used_bytes <= memory.limit_bytes) return;
    issues.push_back({.code = "memory_over_limit",
                      .cause = fmt::format("{} MiB are in use, and the limit is {} MiB",
                                           memory.used_bytes >> 20U, memory.limit_bytes >> 20U)});
  });
  host.health.add_status([&](management::Status& status) {
    status.memory = shedder.status();
    for (management::TypeStatus& type : status.types) {
      if (const auto open = host.types.find(type.name)) type.shed_total = shedder.shed_total(open->number);
    }
  });
}

}  // namespace shoal::control
