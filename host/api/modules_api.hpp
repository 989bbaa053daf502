#pragma once
// This file defines the commands that the HTTP handlers for modules pass to the host.

#include <bitset>
#include <cstddef>
#include <cstdint>
#include <string>

#include "host/api/modules.hpp"

namespace shoal::management {

// The harmful consequences of a module replacement that the operator accepts, such as resetting entities.
struct Losses {
  bool has(Loss loss) const { return bits.test(static_cast<std::size_t>(loss)); }
  void add(Loss loss) { bits.set(static_cast<std::size_t>(loss)); }
  bool operator==(const Losses&) const = default;

  std::bitset<loss_names.size()> bits{};
};

// A command fails with `refused` if the hosts accept no uploaded modules, if a member cannot load the file,
// or if the change would cause a loss that was not allowed. It fails with `already_exists` if it conflicts
// with the module's phase, and with `not_found` for an unknown file or module.
struct ModuleCommand {
  enum class Kind : std::uint8_t { show, load, share, rollback, unload };

  Kind kind = Kind::show;
  std::string module{};       // the module's id; empty for `load`
  std::string path{};         // for `load`, a label for the file; may be empty
  std::uint32_t share = 100;  // for `load` and `share`, the percentage of entities for the new version
  Losses allowed{};
  std::string sha256{};   // for `load`, the hash of a file that was uploaded to this host
  std::string author{};   // of the resulting revision; may be empty
  Promotion promotion{};  // for `load`; its first step overrides `share`
};

}  // namespace shoal::management
