#pragma once
// Implements the ABI extension shoal.offsets/1 on top of a module's shared object.

#include <cstdint>
#include <vector>

#include "shoal/abi/offsets.h"
#include "shoal/detail/abi_bytes.hpp"
#include "shoal/detail/boundary.hpp"
#include "shoal/detail/module_instance.hpp"
#include "shoal/offsets.hpp"

namespace shoal::detail {

// Uses the element's `size` as the stride, because a newer host may pass larger elements.
template <class Byte, class Element>
Element& partition_at(Element* table, std::uint32_t index) {
  return *reinterpret_cast<Element*>(reinterpret_cast<Byte*>(table) + std::uint64_t{index} * table->size);
}

inline std::vector<PartitionOffset> copy_of(const shoal_partition_offset* table, std::uint32_t count) {
  std::vector<PartitionOffset> partitions;
  for (std::uint32_t i = 0; i < count; ++i) {
    const auto& one = partition_at<const unsigned char>(table, i);
    partitions.emplace_back(one.partition,
                            one.offset < 0 ? std::nullopt : std::optional<std::int64_t>(one.offset));
  }
  return partitions;
}

template <StoresOffsets Store>
struct OffsetsFunctions {
  static Store& of(void* instance) {
    return *static_cast<ModuleInstance<Store>&>(*static_cast<ModuleInfo*>(instance)).object;
  }

  static shoal_status start_offsets(void* instance, shoal_bytes source, shoal_bytes topic,
                                    shoal_partition_offset* partitions, std::uint32_t partition_count,
                                    const shoal_writer* error) noexcept {
    return guarded(error, [&] {
      auto starts = copy_of(partitions, partition_count);
      of(instance).start_offsets(to_view(source), to_view(topic), std::span(starts));
      for (std::uint32_t i = 0; i < partition_count; ++i) {
        partition_at<unsigned char>(partitions, i).offset = starts[i].offset().value_or(SHOAL_OFFSET_UNKNOWN);
      }
    });
  }

  static shoal_status released(void* instance, shoal_bytes source, shoal_bytes topic,
                               const shoal_partition_offset* partitions, std::uint32_t partition_count,
                               const shoal_writer* error) noexcept {
    return guarded(error, [&] {
      const auto ends = copy_of(partitions, partition_count);
      of(instance).released(to_view(source), to_view(topic), std::span(ends));
    });
  }

  static shoal_status lost(void* instance, shoal_bytes source, shoal_bytes topic,
                           const shoal_partition_offset* partitions, std::uint32_t partition_count,
                           const shoal_writer* error) noexcept {
    return guarded(error, [&] {
      const auto gone = copy_of(partitions, partition_count);
      if constexpr (HandlesLostPartitions<Store>)
        of(instance).lost(to_view(source), to_view(topic), std::span(gone));
    });
  }

  static constexpr shoal_offsets_factory factory{sizeof(shoal_offsets_factory), 0, &start_offsets, &released,
                                                 &lost};
};

}  // namespace shoal::detail
