#pragma once
// The objects behind the ABI's opaque `type` and `slot` pointers.

#include <memory>
#include <optional>
#include <tuple>
#include <type_traits>
#include <utility>

#include "shoal/detail/preserved_fields.hpp"
#include "shoal/detail/type_info.hpp"
#include "shoal/entity.hpp"

namespace shoal::detail {

template <class Behaviour>
struct SettingsOf {
  using type = std::tuple<>;
};
template <class Behaviour>
  requires(Configures<Behaviour> &&
           !std::is_void_v<decltype(Behaviour::configure(std::declval<const Config&>()))>)
struct SettingsOf<Behaviour> {
  using type = decltype(Behaviour::configure(std::declval<const Config&>()));
};

// The object that `configure` creates and `release` destroys.
template <class Settings>
struct TypeInstance : TypeInfo {
  std::optional<Settings> made_settings;
};

// The content of an entity's slot, which is memory that the host provides.
template <class Behaviour, bool has_state>
struct EntitySlot {
  Behaviour behaviour;
};
template <class Behaviour>
struct EntitySlot<Behaviour, true> {
  Behaviour behaviour;
  std::unique_ptr<PreservedFields> preserved{};  // null unless the loaded state had unknown fields
};

}  // namespace shoal::detail
