#pragma once
// SHOAL_MODULE defines the entry point through which a host loads a shared library. Use it once per library,
// at namespace scope:
//
//   SHOAL_MODULE("aircraft", "1.0.0",
//                shoal::entity<Aircraft>("aircraft").on<Flight>("flight", shoal::json))
//
// The first argument is the module's id, which must match `[a-z][a-z0-9_-]{0,63}`. The second is its version,
// any text of up to 64 bytes. The remaining arguments are either an optional shoal::shared followed by entity
// types or by formats (shoal/format.hpp), or strategies (shoal/allocation.hpp).

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>
#include <vector>

#include "shoal/abi/module.h"
#include "shoal/abi/schema.h"
#include "shoal/detail/boundary.hpp"
#include "shoal/detail/built_with.hpp"
#include "shoal/detail/chunks.hpp"
#include "shoal/detail/entity_functions.hpp"
#include "shoal/detail/module_instance.hpp"
#include "shoal/detail/names.hpp"
#include "shoal/detail/offsets_functions.hpp"
#include "shoal/detail/standard_library.hpp"
#include "shoal/detail/stored_shape.hpp"
#include "shoal/entity.hpp"

// shoal_add_module compiles these writers once per project, together with the JSON decoder.
#ifdef SHOAL_COMPILED_CODEC_JSON
namespace shoal::detail {
template <class Library>
void write_schemas(std::span<const DeclaredType> types, Buffer& out);
template <class Library>
void write_stored_shapes(void (*add_all)(StoredShapeSink&), Buffer& out);
}  // namespace shoal::detail
#else
#include "shoal/detail/schema_writer.hpp"
#include "shoal/detail/stored_shape_writer.hpp"
#endif

namespace shoal {

namespace detail {
template <class T>
concept Quiesces = requires(T& object) { object.quiesce(); };
}  // namespace detail

template <class T>
struct SharedState {};

// Declares an object that the whole module shares. It is constructed first, as T(const shoal::Config&) with
// the module's `config` table, and destroyed last. If it has `void quiesce()`, the host calls that before
// unloading to stop its background work. Handlers access it through ctx.shared<T>() from all threads
// concurrently.
template <class T>
consteval SharedState<T> shared() {
  static_assert(std::is_constructible_v<T, const Config&>,
                "a module's shared object must be constructible as T(const shoal::Config&)");
  static_assert(detail::Quiesces<T> || !detail::DeclaresQuiesce<T>,
                "quiesce has the wrong signature: declare it public, as void quiesce()");
  static_assert(StoresOffsets<T> || !detail::DeclaresStartOffsets<T>,
                "start_offsets or released has the wrong signature: declare them public, as void "
                "start_offsets(std::string_view source, std::string_view topic, "
                "std::span<shoal::PartitionOffset>) and void released(std::string_view source, "
                "std::string_view topic, std::span<const shoal::PartitionOffset>)");
  static_assert(!StoresOffsets<T> || HandlesLostPartitions<T> || !detail::DeclaresLost<T>,
                "lost has the wrong signature: declare it public, as void lost(std::string_view source, "
                "std::string_view topic, std::span<const shoal::PartitionOffset>)");
  return {};
}

// Created by shoal::strategy in shoal/allocation.hpp.
template <class T>
struct StrategyType {
  const char* name;
};

// Created by shoal::format in shoal/format.hpp.
template <class T>
struct FormatType {
  const char* name;
};

namespace detail {

template <class Part>
inline constexpr bool is_format = false;
template <class T>
inline constexpr bool is_format<FormatType<T>> = true;

template <class Part>
inline constexpr bool is_strategy = false;
template <class T>
inline constexpr bool is_strategy<StrategyType<T>> = true;

// `Parts` are entity types, strategies or formats.
template <class SharedType, class... Parts>
struct ModuleDefinition {
  using Shared = SharedType;
  static constexpr bool has_strategies = (is_strategy<Parts> || ...);
  static constexpr bool has_formats = (is_format<Parts> || ...);

  const char* id = nullptr;
  const char* version = nullptr;
  std::tuple<Parts...> parts;
};

template <class... Parts>
consteval void check_distinct_parts(const Parts&... parts) {
  const std::array<std::string_view, sizeof...(Parts)> names{parts.name...};
  for (std::size_t i = 0; i < names.size(); ++i) {
    for (std::size_t j = 0; j < i; ++j) {
      if (names[i] == names[j]) throw "two entity types or strategies of the module have the same name";
    }
  }
}

template <class Shared, class... Parts>
consteval auto checked_definition(const char* id, const char* version, const Parts&... parts) {
  static_assert(sizeof...(Parts) > 0, "a module needs at least one shoal::entity or shoal::strategy");
  static_assert((is_strategy<Parts> && ...) || !(is_strategy<Parts> || ...),
                "a module has entity types or strategies, not both: put the strategies into a second module");
  static_assert((is_format<Parts> && ...) || !(is_format<Parts> || ...),
                "a module with formats has nothing else: put the formats into a second module");
  static_assert(std::is_void_v<Shared> || !(is_strategy<Parts> || ...),
                "shoal::shared is for entity types: a strategy can only use its settings");
  check_type_name(id);
  if (std::string_view(version).size() > 64) throw "a module's version must not exceed 64 bytes";
  check_distinct_parts(parts...);
  return ModuleDefinition<Shared, Parts...>{id, version, {parts...}};
}

template <class... Parts>
consteval auto define_module(const char* id, const char* version, const Parts&... parts) {
  return checked_definition<void>(id, version, parts...);
}
template <class Shared, class... Parts>
consteval auto define_module(const char* id, const char* version, SharedState<Shared>,
                             const Parts&... parts) {
  return checked_definition<Shared>(id, version, parts...);
}

template <const auto& definition>
struct EntityFactory {
  template <std::size_t... index>
  static constexpr auto entity_types(std::index_sequence<index...>) {
    return std::array{EntityFunctions<definition, index>::table()...};
  }

  static constexpr const char* id = SHOAL_ENTITY_FACTORY_ID;
  static constexpr bool has_rows =
      std::apply([]<class... Entity>(
                     const Entity&...) { return (collection_count<typename Entity::Behaviour>() + ...) > 0; },
                 definition.parts);
  static constexpr auto types =
      entity_types(std::make_index_sequence<std::tuple_size_v<decltype(definition.parts)>>{});
  static constexpr shoal_entity_factory table{sizeof(shoal_entity_factory), types.size(), types.data()};
};

template <const auto& definition>
struct SchemaFactory {
  static constexpr auto types = std::apply(
      [](const auto&... entity) {
        return std::array{
            DeclaredType{entity.name, entity.messages, {entity.sinks.data(), entity.sink_count}}...};
      },
      definition.parts);

  static shoal_status write(void* instance, const shoal_writer* writer) noexcept {
    try {
      Buffer out;
      write_schemas<StandardLibrary>(types, out);
      return write_chunks(*writer, out.view());
    } catch (...) {
      return report_exception(&static_cast<ModuleInfo*>(instance)->host);
    }
  }

  static constexpr shoal_schema_factory table{sizeof(shoal_schema_factory), 0, &write};
};

template <const auto& definition>
struct StoredShapeFactory {
  static void add_all(StoredShapeSink& shapes) {
    [&]<std::size_t... index>(std::index_sequence<index...>) {
      (add_type_shapes<EntityFunctions<definition, index>>(shapes), ...);
    }
    (std::make_index_sequence<EntityFactory<definition>::types.size()>{});
    add_messages(SchemaFactory<definition>::types, shapes);
  }

  // If a behaviour's constructor throws, its type's `configure` reports that.
  static shoal_status write(void*, const shoal_writer* writer) noexcept {
    try {
      Buffer out;
      write_stored_shapes<StandardLibrary>(&add_all, out);
      return write_chunks(*writer, out.view());
    } catch (...) {
      return SHOAL_STATUS_FAILED;
    }
  }

  static constexpr shoal_schema_factory table{sizeof(shoal_schema_factory), 0, &write};
};

// Defined in detail/strategy_functions.hpp, which only strategy modules include.
template <const auto& definition>
struct StrategyFactory;
// Likewise in detail/format_functions.hpp.
template <const auto& definition>
struct FormatFactory;

// The module's ABI functions and constant tables. `definition` must have static storage duration.
template <const auto& definition>
struct ModuleFunctions {
  using Definition = std::remove_cvref_t<decltype(definition)>;
  using Shared = typename Definition::Shared;
  using Instance = ModuleInstance<Shared>;
  using Factory = std::conditional_t<
      Definition::has_strategies, StrategyFactory<definition>,
      std::conditional_t<Definition::has_formats, FormatFactory<definition>, EntityFactory<definition>>>;

  static shoal_status init(const shoal_host* host, const shoal_config* config, const shoal_writer* error,
                           void** instance) noexcept {
    return guarded(error, [&] {
      auto made = std::make_unique<Instance>(host);
      if constexpr (!std::is_void_v<Shared>) {
        made->object = std::make_unique<Shared>(Config(*config, made->host));
        made->shared = {&type_tag<Shared>, made->object.get()};
      }
      ModuleInfo* info = made.release();
      *instance = info;
    });
  }

  static Instance& of(void* instance) { return static_cast<Instance&>(*static_cast<ModuleInfo*>(instance)); }

  static shoal_status quiesce(void* instance) noexcept {
    return guarded(&of(instance).host, [&] {
      if constexpr (!std::is_void_v<Shared>) {
        if constexpr (Quiesces<Shared>) of(instance).object->quiesce();
      }
    });
  }

  static void deinit(void* instance) noexcept { delete &of(instance); }

  static const void* get_factory(void*, const char* id) noexcept {
    const std::string_view wanted(id);
    if (wanted == Factory::id) return &Factory::table;
    if constexpr (!Definition::has_strategies && !Definition::has_formats) {
      if (wanted == SHOAL_SCHEMA_FACTORY_ID) return &SchemaFactory<definition>::table;
      if (wanted == SHOAL_STORED_SHAPES_FACTORY_ID) return &StoredShapeFactory<definition>::table;
    }
    if constexpr (StoresOffsets<Shared>) {
      if (wanted == SHOAL_OFFSETS_FACTORY_ID) return &OffsetsFunctions<Shared>::factory;
    }
    return nullptr;
  }

  static constexpr shoal_module table{SHOAL_MODULE_MAGIC,
                                      sizeof(shoal_module),
                                      SHOAL_ABI,
                                      definition.id,
                                      definition.version,
                                      built_with,
                                      &init,
                                      &quiesce,
                                      &deinit,
                                      &get_factory};
};

}  // namespace detail
}  // namespace shoal

#define SHOAL_MODULE(id, version, ...)                                                               \
  namespace {                                                                                        \
  constexpr auto shoal_module_definition = ::shoal::detail::define_module(id, version, __VA_ARGS__); \
  }                                                                                                  \
  [[maybe_unused]] static constexpr const auto& shoal_definition(::ShoalModuleTag, const void*) {    \
    return shoal_module_definition;                                                                  \
  }                                                                                                  \
  extern "C" SHOAL_EXPORT const shoal_module* shoal_module_entry(void) {                             \
    return &::shoal::detail::ModuleFunctions<shoal_module_definition>::table;                        \
  }
