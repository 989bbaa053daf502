#pragma once
// The table `types.distributed-data.config`.

#include <cstddef>
#include <set>
#include <stdexcept>
#include <string>

#include "shoal/fields.hpp"

namespace shoal::distributed_data {

struct Settings {
  // Each is TYPE/MESSAGE. Without this list, whoever may call the worker could send a message to any entity.
  std::set<std::string> allow;
  std::size_t key_kib_max = 3'072;  // 20,000 UUIDs take 2,900 KiB
  SHOAL_FIELDS(Settings, allow, key_kib_max)
  SHOAL_DEFAULTED(Settings, allow, key_kib_max)

  void validate() const {
    if (key_kib_max < 1 || key_kib_max > 6'144)
      throw std::invalid_argument("key_kib_max must be from 1 to 6144");
  }
};

}  // namespace shoal::distributed_data
