#pragma once
// ModuleInstance is the object that a module's `init` creates and its `deinit` destroys.

#include <memory>

#include "shoal/detail/type_info.hpp"
#include "shoal/host.hpp"

namespace shoal::detail {

struct ModuleInfo {
  explicit ModuleInfo(const shoal_host* abi) : host(abi) {}

  Host host;
  Tagged shared;
};

// `Shared` is the type passed to shoal::shared, or void.
template <class Shared>
struct ModuleInstance : ModuleInfo {
  using ModuleInfo::ModuleInfo;
  std::unique_ptr<Shared> object;
};
template <>
struct ModuleInstance<void> : ModuleInfo {
  using ModuleInfo::ModuleInfo;
};

}  // namespace shoal::detail
