#pragma once
// The table `types.distributed-data.config`.

#include <cstddef>
#include <set>
#include <string>

#include "shoal/fields.hpp"

namespace shoal::distributed_data {

struct Settings {
  // Each is TYPE/MESSAGE. Without this list, whoever may call the worker could send a message to any entity.
  std::set<std::string> allow;
  std::size_t key_kib_max = 3'072;  // 20,000 UUIDs take 2,900 KiB
  SHOAL_FIELDS(Settings, allow, key_kib_max)
  SHOAL_DEFAULTED(Settings, allow, key_kib_max)
};

}  // namespace shoal::distributed_data
