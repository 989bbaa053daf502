#include "host/config/memory_budget.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <string>

#include "host/config/type_settings.hpp"

namespace shoal::config {

namespace {

constexpr std::uint64_t one_mib = 1024 * 1024;

// The reserve.
constexpr std::uint64_t program_bytes = 32 * one_mib;
constexpr std::uint64_t transport_bytes = 16 * one_mib;
constexpr std::uint64_t lane_part_bytes = one_mib;  // for a lane, for its log, and for each of its consumers
constexpr std::uint64_t shard_bytes = 32 * 1024;

// The shares of what the reserve leaves.
constexpr std::uint64_t prefetch_percent = 20;
constexpr std::uint64_t waiting_percent = 8;
constexpr std::uint64_t append_percent = 2;
constexpr std::uint64_t held_percent = 4;
constexpr std::uint64_t read_percent = 8;
constexpr std::uint64_t unwritten_percent = 8;
constexpr std::uint64_t stored_id_percent = 2;
constexpr std::uint64_t producer_percent = 8;
constexpr std::uint64_t store_cache_percent = 8;
constexpr std::uint64_t request_window_percent = 8;

// With less, the producer's queue could not hold a record of the maximum size.
constexpr std::uint64_t divided_bytes_min = 48 * one_mib;
constexpr std::uint64_t partition_prefetch_bytes_min = 256 * 1024;

// The size of the state store's cache on a host without a limit. A small host doubles the cache's share to
// approach it, because small memtables cause many more compactions.
constexpr std::uint64_t store_cache_mib = 64;

// A cache that the operator has made larger than that is part of the reserve, and is never reduced.
bool has_enlarged_cache(const Config& config) {
  return needs_journal(config) && config.journal.state_store == "rocksdb" &&
         config.journal.state_store_cache_mib > store_cache_mib;
}

std::uint64_t reserve_of(const Config& config) {
  const std::uint64_t lane_parts = config.sources.size() + (needs_journal(config) ? 2U : 1U);
  std::uint64_t bytes = program_bytes + config.node.lanes * lane_parts * lane_part_bytes;
  if (config.cluster.is_on()) bytes += transport_bytes;
  if (has_enlarged_cache(config)) bytes += config.journal.state_store_cache_mib * one_mib;
  for (const EntityType& type : config.types) {
    if (may_be_home(config, type)) bytes += type.shards.value_or(0) * shard_bytes;
  }
  return bytes;
}

Result<void> check_limit(std::uint64_t limit_bytes, const std::string& what, std::uint64_t required_bytes) {
  if (limit_bytes >= required_bytes) return success();
  const std::uint64_t required_mib = (required_bytes + one_mib - 1) / one_mib;
  return error(ErrorCode::bad_config,
               "the memory limit of {} MiB is too small for {}: raise node.memory_limit, or the "
               "cgroup's limit if that key is 0, to at least {}MiB",
               limit_bytes / one_mib, what, required_mib);
}

}  // namespace

MemoryBudget::MemoryBudget(const Config& config, std::uint64_t limit_bytes)
    : limit_bytes_(limit_bytes == 0 ? UINT64_MAX : limit_bytes),
      reserve_bytes_(reserve_of(config)),
      lanes_(config.node.lanes),
      row_percent_(config.node.row_memory_percent),
      source_count_(std::max<std::size_t>(config.sources.size(), 1)),
      cache_bytes_(config.journal.state_store_cache_mib * one_mib),
      has_enlarged_cache_(has_enlarged_cache(config)),
      has_kafka_(!config.kafka.bootstrap_servers.empty()),
      has_journal_(needs_journal(config)) {
  for (const EntityType& type : config.types) {
    if (!may_be_home(config, type)) types_elsewhere_.insert(type.name);
  }
  for (const Source& source : config.sources) {
    const std::size_t shards = settings_of(config, source.type).shards.value_or(0);
    const std::size_t count =
        source.topics.size() * (source.partitions.empty() ? shards : source.partitions.size());
    if (count <= widest_partition_count_ || types_elsewhere_.contains(source.type)) continue;
    widest_source_ = source.name;
    widest_partition_count_ = count;
  }
}

std::uint64_t MemoryBudget::required_bytes(std::size_t partition_count) const {
  if (!has_kafka_ && !has_journal_) return reserve_bytes_;
  const std::uint64_t prefetch = source_count_ * partition_count * partition_prefetch_bytes_min;
  return reserve_bytes_ + std::max(divided_bytes_min, prefetch * 100 / prefetch_percent);
}

Result<void> MemoryBudget::check() const {
  if (widest_partition_count_ > 0) return check(widest_source_, widest_partition_count_);
  return check_limit(limit_bytes_, fmt::format("this configuration with node.lanes = {}", lanes_),
                     required_bytes(0));
}

Result<void> MemoryBudget::check(const Source& source, std::size_t partition_count) const {
  if (types_elsewhere_.contains(source.type)) return success();
  return check(source.name, partition_count);
}

Result<void> MemoryBudget::check(const std::string& source, std::size_t partition_count) const {
  return check_limit(
      limit_bytes_,
      fmt::format("the {} partitions of source {} with node.lanes = {}", partition_count, source, lanes_),
      required_bytes(partition_count));
}

std::size_t MemoryBudget::share(std::uint64_t percent) const {
  return std::max(limit_bytes_ - std::min(limit_bytes_, reserve_bytes_), divided_bytes_min) / 100 * percent;
}

std::size_t MemoryBudget::prefetch_bytes() const { return share(prefetch_percent) / source_count_; }
std::size_t MemoryBudget::waiting_bytes() const { return share(waiting_percent) / source_count_; }
std::size_t MemoryBudget::append_bytes() const { return share(append_percent) / lanes_; }
std::size_t MemoryBudget::held_bytes() const { return share(held_percent) / lanes_; }
std::size_t MemoryBudget::read_bytes() const { return share(read_percent) / lanes_; }
std::size_t MemoryBudget::unwritten_bytes() const { return share(unwritten_percent) / lanes_; }
std::size_t MemoryBudget::stored_id_bytes() const { return share(stored_id_percent) / lanes_; }

// The ordinary producer leaves half of its share to transactions. Its queue cannot shrink, and any
// durable type may get exactly-once output later.
std::size_t MemoryBudget::producer_bytes() const {
  return share(has_journal_ ? producer_percent / 2 : producer_percent);
}

// librdkafka has a second copy of the emits in the open transaction.
std::size_t MemoryBudget::uncommitted_bytes() const { return producer_bytes() / 2 / lanes_; }

std::size_t MemoryBudget::store_cache_bytes() const {
  const std::size_t percentage = share(store_cache_percent);
  const std::size_t bytes = std::clamp<std::size_t>(store_cache_mib * one_mib, percentage, 2 * percentage);
  if (cache_bytes_ == 0) return limit_bytes_ == UINT64_MAX ? store_cache_mib * one_mib : bytes;
  return has_enlarged_cache_ ? cache_bytes_ : std::min(cache_bytes_, bytes);
}

std::size_t MemoryBudget::request_window_bytes(const EntityType& type) const {
  const std::size_t configured = type.request_window_mib * one_mib;
  const bool is_enlarged = type.request_window_mib > EntityType().request_window_mib;
  return is_enlarged ? configured : std::min(configured, share(request_window_percent));
}

}  // namespace shoal::config
