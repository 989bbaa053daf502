#pragma once
// MemoryBudget divides a host's memory limit among its buffers (see docs/operations/memory.md).
//
// A fixed reserve covers the program, its threads and its connections. Each kind of buffer gets a percentage
// of the rest, and what remains is for the entities. The results are upper bounds: a buffer that gains
// nothing from being larger keeps its default size. The budget is a plain value. Only the shares of
// sources and types follow a new application; the other buffers are sized once, when the host starts.

#include <cstddef>
#include <cstdint>
#include <set>
#include <string>

#include "host/config/config.hpp"
#include "shoal/base/result.hpp"

namespace shoal::config {

class MemoryBudget {
 public:
  // A `limit_bytes` of 0 means that there is no limit.
  MemoryBudget(const Config& config, std::uint64_t limit_bytes);

  // Fails with bad_config, and names the required limit, if the limit is too small for the configuration.
  // Partitions are counted as far as the configuration reveals them.
  Result<void> check() const;
  // The same check for a source whose partitions are known.
  Result<void> check(const Source& source, std::size_t partition_count) const;

  // For each source: the records that are fetched ahead, and those that wait for an entity or a receiver.
  std::size_t prefetch_bytes() const;
  std::size_t waiting_bytes() const;
  // For each lane: uncommitted log records, the outputs that wait for their commit, logs that are being read,
  // and states that the state store has not written yet.
  std::size_t append_bytes() const;
  std::size_t held_bytes() const;
  std::size_t read_bytes() const;
  std::size_t unwritten_bytes() const;
  // For each lane: the sets that tell without a read which entities have stored states.
  std::size_t stored_id_bytes() const;
  // For each lane: the outputs that wait for the commit of a Kafka transaction.
  std::size_t uncommitted_bytes() const;
  // For the host: the queue of the sinks' producer, and the state store's cache.
  std::size_t producer_bytes() const;
  std::size_t store_cache_bytes() const;
  // For the host: rows and reminders.
  std::uint64_t row_bytes() const { return share(row_percent_); }
  // For each type: the window that deduplicates requests.
  std::size_t request_window_bytes(const EntityType& type) const;

 private:
  std::size_t share(std::uint64_t percent) const;
  Result<void> check(const std::string& source, std::size_t partition_count) const;
  std::uint64_t required_bytes(std::size_t partition_count) const;

  std::uint64_t limit_bytes_;
  std::uint64_t reserve_bytes_;
  std::uint32_t lanes_;
  std::uint32_t row_percent_;
  std::size_t source_count_;  // at least 1
  std::size_t cache_bytes_;   // as configured, or 0
  bool has_enlarged_cache_;
  bool has_kafka_;
  bool has_journal_;
  std::set<std::string> types_elsewhere_;  // the types that this host does not run
  // The source with the most partitions, as far as the configuration reveals them.
  std::string widest_source_;
  std::size_t widest_partition_count_ = 0;
};

}  // namespace shoal::config
