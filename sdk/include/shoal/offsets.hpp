#pragma once
// Lets a module store Kafka offsets itself, for sources that are configured with offsets = "module:ID".
//
//   struct Store {
//     explicit Store(const shoal::Config& config);
//     void start_offsets(std::string_view source, std::string_view topic,
//                        std::span<shoal::PartitionOffset> partitions);
//     void released(std::string_view source, std::string_view topic,
//                   std::span<const shoal::PartitionOffset> partitions);
//   };
//   SHOAL_MODULE("own", "1.0.0", shoal::shared<Store>(), shoal::entity<…>…)
//
// The module's shared object must have both functions. `start_offsets` sets the offsets at which to start
// reading, and `released` receives those at which reading ended. An exception fails the call. The host calls
// them one at a time on a dedicated thread, so they may block on a database. Handlers may use the same object
// concurrently, through ctx.shared<Store>(). shoal/abi/offsets.h describes when each function is called.
//
// With listener = "module:ID", the same object is the rebalance listener of a source that has joined its
// consumer group. `start_offsets` is then called for assigned partitions, and may seek, and `released` for
// revoked ones. A third function is optional. It is called for partitions that were lost, and gets no
// offsets:
//
//     void lost(std::string_view source, std::string_view topic,
//               std::span<const shoal::PartitionOffset> partitions);

#include <concepts>
#include <cstdint>
#include <optional>
#include <span>
#include <stdexcept>
#include <string_view>

#include "shoal/abi/offsets.h"

namespace shoal {

class PartitionOffset {
 public:
  explicit PartitionOffset(std::int32_t partition, std::optional<std::int64_t> offset = std::nullopt)
      : partition_(partition), offset_(offset) {}

  std::int32_t partition() const { return partition_; }
  // The offset of the next record to read. If it is std::nullopt, the source's `start` setting applies, or
  // for a listener, the committed offset.
  std::optional<std::int64_t> offset() const { return offset_; }

  void set(std::int64_t offset) {
    if (offset < 0) throw std::invalid_argument("an offset must not be negative");
    offset_ = offset;
  }

 private:
  std::int32_t partition_;
  std::optional<std::int64_t> offset_;
};

template <class T>
concept StoresOffsets = requires(T& store, std::string_view text, std::span<PartitionOffset> starts,
                                 std::span<const PartitionOffset> ends) {
                          { store.start_offsets(text, text, starts) } -> std::same_as<void>;
                          { store.released(text, text, ends) } -> std::same_as<void>;
                        };

template <class T>
concept HandlesLostPartitions =
    requires(T& listener, std::string_view text, std::span<const PartitionOffset> partitions) {
      { listener.lost(text, text, partitions) } -> std::same_as<void>;
    };

}  // namespace shoal
