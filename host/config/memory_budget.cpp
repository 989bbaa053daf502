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
constexpr std::uint64_t producer_percent = 8;
constexpr std::uint64_t store_cache_percent = 8;
constexpr std::uint64_t request_window_percent = 8;

// With less, the producer's queue could not hold a record of the maximum size.
constexpr std::uint64_t divided_bytes_min = 48 * one_mib;
constexpr std::uint64_t partition_prefetch_bytes_min = 256 * 1024;

// A cache that the operator has enlarged is part of the reserve, and is never reduced.
bool has_enlarged_cache(const Config& config) {
  return needs_journal(config) && config.journal.state_store == "rocksdb" &&
         config.journal.state_store_cache_mib > Journal().state_store_cache_mib;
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
               "the memory limit of {} MiB is too small for {}: raise node.memory_limit_bytes, or the "
               "cgroup's limit if that key is 0, to at least {} ({} MiB)",
               limit_bytes / one_mib, what, required_mib * one_mib, required_mib);
}

}  // namespace

MemoryBudget::MemoryBudget(const Config& config, std::uint64_t limit_bytes)
    : config_(config),
      limit_bytes_(limit_bytes == 0 ? UINT64_MAX : limit_bytes),
      reserve_bytes_(reserve_of(config)) {}

std::uint64_t MemoryBudget::required_bytes(std::size_t partition_count) const {
  if (config_.kafka.bootstrap_servers.empty() && !needs_journal(config_)) return reserve_bytes_;
  const std::uint64_t prefetch = source_count() * partition_count * partition_prefetch_bytes_min;
  return reserve_bytes_ + std::max(divided_bytes_min, prefetch * 100 / prefetch_percent);
}

Result<void> MemoryBudget::check() const {
  const auto partitions_of = [this](const Source& source) -> std::size_t {
    const EntityType& type = settings_of(config_, source.type);
    if (!may_be_home(config_, type)) return 0;
    return source.topics.size() *
           (source.partitions.empty() ? type.shards.value_or(0) : source.partitions.size());
  };
  const auto widest = std::ranges::max_element(config_.sources, {}, partitions_of);
  if (widest != config_.sources.end() && partitions_of(*widest) > 0)
    return check(*widest, partitions_of(*widest));
  return check_limit(limit_bytes_, fmt::format("this configuration with node.lanes = {}", config_.node.lanes),
                     required_bytes(0));
}

Result<void> MemoryBudget::check(const Source& source, std::size_t partition_count) const {
  if (!may_be_home(config_, settings_of(config_, source.type))) return success();
  return check_limit(limit_bytes_,
                     fmt::format("the {} partitions of source {} with node.lanes = {}", partition_count,
                                 source.name, config_.node.lanes),
                     required_bytes(partition_count));
}

std::size_t MemoryBudget::share(std::uint64_t percent) const {
  return std::max(limit_bytes_ - std::min(limit_bytes_, reserve_bytes_), divided_bytes_min) / 100 * percent;
}

std::size_t MemoryBudget::source_count() const { return std::max<std::size_t>(config_.sources.size(), 1); }

std::size_t MemoryBudget::prefetch_bytes() const { return share(prefetch_percent) / source_count(); }
std::size_t MemoryBudget::waiting_bytes() const { return share(waiting_percent) / source_count(); }
std::size_t MemoryBudget::append_bytes() const { return share(append_percent) / config_.node.lanes; }
std::size_t MemoryBudget::held_bytes() const { return share(held_percent) / config_.node.lanes; }
std::size_t MemoryBudget::read_bytes() const { return share(read_percent) / config_.node.lanes; }
std::size_t MemoryBudget::unwritten_bytes() const { return share(unwritten_percent) / config_.node.lanes; }

// The ordinary producer leaves half of its share to transactions, if there are any.
std::size_t MemoryBudget::producer_bytes() const {
  return share(uses_transactions(config_) ? producer_percent / 2 : producer_percent);
}

// librdkafka has a second copy of the emits in the open transaction.
std::size_t MemoryBudget::uncommitted_bytes() const { return producer_bytes() / 2 / config_.node.lanes; }

std::size_t MemoryBudget::store_cache_bytes() const {
  const std::size_t configured = config_.journal.state_store_cache_mib * one_mib;
  return has_enlarged_cache(config_) ? configured : std::min(configured, share(store_cache_percent));
}

std::size_t MemoryBudget::request_window_bytes(const EntityType& type) const {
  const std::size_t configured = type.request_window_mib * one_mib;
  const bool is_enlarged = type.request_window_mib > EntityType().request_window_mib;
  return is_enlarged ? configured : std::min(configured, share(request_window_percent));
}

}  // namespace shoal::config
