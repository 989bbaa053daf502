#pragma once
// These functions validate the ABI tables that a module exports, before the host uses the tables. They have
// no side effects. The caller prefixes the file's name to their errors. [control]

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "shoal/abi/allocation.h"
#include "shoal/abi/entity.h"
#include "shoal/abi/format.h"
#include "shoal/abi/module.h"
#include "shoal/abi/offsets.h"
#include "shoal/abi/schema.h"
#include "shoal/base/result.hpp"

namespace shoal::modules {

// The ABI revision of the previous release. A rolling upgrade needs a binary that both releases load.
inline constexpr std::uint32_t abi_revision_min = 3;
inline constexpr std::uint32_t entity_types_max = 256;
inline constexpr std::uint32_t module_strategies_max = 16;
inline constexpr std::uint32_t module_formats_max = 16;
inline constexpr std::uint32_t messages_max = 4'096;
inline constexpr std::uint64_t slot_bytes_max = 1'048'576;
inline constexpr std::uint64_t slot_alignment_max = 4'096;

// Checks the magic number and the ABI revision first, and reads the rest only if this host knows both. The
// error for a revision below `abi_revision_min` names the module, and says how to rebuild it.
Result<void> check_module(const shoal_module* module);

// Says how to bring a module to this host's ABI revision, as an imperative. `built_with` is the module's.
std::string_view rebuild_advice(std::string_view built_with);

// Returns a factory's entity types in table order. The pointers are valid as long as the module is loaded.
Result<std::vector<const shoal_entity_type*>> check_entity_factory(const shoal_entity_factory* factory);

// Like `check_entity_factory`, for shard allocation strategies. A null factory is valid and has no
// strategies.
Result<std::vector<const shoal_strategy*>> check_allocation_factory(const shoal_allocation_factory* factory);

// The same for formats.
Result<std::vector<const shoal_format*>> check_format_factory(const shoal_format_factory* factory);

// A null factory is valid, and means that the module stores no Kafka offsets.
Result<void> check_offsets_factory(const shoal_offsets_factory* factory);

// A null factory is valid, and means that the module has no schemas.
Result<void> check_schema_factory(const shoal_schema_factory* factory);

// Returns element `index` of a table. The stride is the elements' `size` field, which may exceed this host's
// sizeof.
template <class Element>
const Element* table_element(const Element* table, std::uint32_t index) {
  const auto* bytes = reinterpret_cast<const unsigned char*>(table);
  return reinterpret_cast<const Element*>(bytes + std::uint64_t{index} * table->size);
}

}  // namespace shoal::modules
