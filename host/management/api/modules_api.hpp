#pragma once
// The commands for a module's deployment, and their answers, as plain values.

#include <bitset>
#include <cstddef>
#include <cstdint>
#include <string>

#include "host/management/api/modules.hpp"

namespace shoal::management {

struct Losses {
  bool has(Loss loss) const { return bits.test(static_cast<std::size_t>(loss)); }
  void add(Loss loss) { bits.set(static_cast<std::size_t>(loss)); }
  bool operator==(const Losses&) const = default;

  std::bitset<loss_names.size()> bits{};
};

struct ModuleCommand {
  enum class Kind : std::uint8_t { show, load, share, rollback, unload, forget };

  Kind kind = Kind::show;
  std::string module{};       // its id; empty in a `load`
  std::string path{};         // of a `load`, as the caller wrote it
  std::uint32_t share = 100;  // of `load` and `share`: the percentage of ids on the new generation
  Losses allowed{};
};


}  // namespace shoal::management
