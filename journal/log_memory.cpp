#include "journal/log_memory.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <sstream>
#include <utility>

#include "journal/application_type.hpp"
#include "journal/crc32c.hpp"
#include "journal/hex.hpp"
#include "shoal/base/numbers.hpp"

namespace shoal::journal {
namespace {

constexpr int memory_sum_digits = 8;

struct MemoryLine {
  std::string log;
  JournalId id{};
  ShardId shard{};
  Epoch epoch{};
  std::uint64_t extent = 0;
  std::int64_t unix_ms = 0;
};

bool read_memory_line(std::istream& in, MemoryLine& line) {
  std::string id;
  if (!(in >> line.log >> id >> line.shard.value >> line.epoch.value >> line.extent >> line.unix_ms))
    return false;
  if (id.size() != 2 * line.id.size()) return false;
  for (std::size_t i = 0; i < line.id.size(); ++i)
    line.id[i] = parse_number<std::uint8_t>(id.substr(2 * i, 2), 16).value_or(0);
  return hex(line.id) == id;
}

}  // namespace

std::string ways_out_of_loss(const std::string& log) {
  const std::string accept = log.empty() ? "'shoal journal accept --config FILE --yes'"
                                         : fmt::format("'shoal journal accept {} --config FILE --yes'", log);
  return fmt::format(
      "either correct the journal's location (journal.log, journal.directory and its mount, or "
      "journal.kafka_topic_prefix and kafka.bootstrap_servers), or restore a backup with 'shoal journal "
      "import', or accept the loss with {}; then restart the hosts",
      accept);
}

Result<void> LogMemory::check_locked(const std::string& log, ShardId shard, const JournalId& id,
                                     Sequence last) const {
  const auto known = logs_.find(log);
  if (known == logs_.end()) return success();
  if (known->second.id != id) {
    return error(ErrorCode::refused, "the log {} is not the one that the hosts have used until now: {}", log,
                 ways_out_of_loss(log));
  }
  const auto found = known->second.shards.find(shard);
  const std::uint64_t extent = found == known->second.shards.end() ? 0 : found->second.extent->load();
  if (last.value >= extent) return success();
  return error(ErrorCode::refused,
               "the log {0} has lost data, as it ends at {1} {2}, but {1} {3} was committed: {4}", log,
               log == application_type ? "revision" : "record", last.value, extent, ways_out_of_loss(log));
}

Result<void> LogMemory::check(const std::string& log, ShardId shard, const JournalId& id,
                              Sequence last) const {
  const std::lock_guard lock(mutex_);
  return check_locked(log, shard, id, last);
}

Result<LogMemory::Extent> LogMemory::admit(const std::string& log, ShardId shard, const JournalId& id,
                                           Sequence last, Epoch epoch) {
  const std::lock_guard lock(mutex_);
  SHOAL_TRYV(check_locked(log, shard, id, last));
  Shard& known = logs_.try_emplace(log, Log{id}).first->second.shards[shard];
  known.extent->store(last.value);
  known.epoch = epoch;
  return known.extent;
}

std::vector<LogMemory::Remembered> LogMemory::shards() const {
  const std::lock_guard lock(mutex_);
  std::vector<Remembered> all;
  for (const auto& [name, log] : logs_) {
    for (const auto& [number, shard] : log.shards) all.push_back({name, log.id, number, shard.epoch});
  }
  return all;
}

std::int64_t LogMemory::loss_accepted_ms_locked(const std::string& log) const {
  std::int64_t latest_ms = 0;
  for (const auto& [name, unix_ms] : accepted_) {
    if (name.empty() || name == log) latest_ms = std::max(latest_ms, unix_ms);
  }
  return latest_ms;
}

std::int64_t LogMemory::loss_accepted_ms(const std::string& log) const {
  const std::lock_guard lock(mutex_);
  return loss_accepted_ms_locked(log);
}

bool LogMemory::is_accepted(const std::string& log, std::int64_t unix_ms) const {
  const std::int64_t accepted_ms = loss_accepted_ms_locked(log);
  return accepted_ms > 0 && unix_ms <= accepted_ms;
}

void LogMemory::forget(AcceptedLosses accepted) {
  const std::lock_guard lock(mutex_);
  accepted_ = std::move(accepted);
  for (auto& log : logs_) {
    const auto is_gone = [&](const auto& shard) { return is_accepted(log.first, shard.second.unix_ms); };
    if (std::erase_if(log.second.shards, is_gone) > 0) has_changed_ = true;
  }
  std::erase_if(logs_, [](const auto& log) { return log.second.shards.empty(); });
}

bool LogMemory::stamp(std::int64_t unix_ms) {
  const std::lock_guard lock(mutex_);
  for (auto& [name, log] : logs_) {
    for (auto& [id, shard] : log.shards) {
      const std::uint64_t extent = shard.extent->load(std::memory_order_relaxed);
      if (extent == shard.stamped && shard.unix_ms != 0) continue;
      shard.stamped = extent;
      shard.unix_ms = unix_ms;
      has_changed_ = true;
    }
  }
  return std::exchange(has_changed_, false);
}

std::string LogMemory::encode() const {
  const std::lock_guard lock(mutex_);
  std::string text;
  for (const auto& [name, log] : logs_) {
    const std::string id = hex(log.id);
    for (const auto& [number, shard] : log.shards) {
      if (shard.unix_ms != 0)
        text += fmt::format("{} {} {} {} {} {}\n", name, id, number.value, shard.epoch.value, shard.stamped,
                            shard.unix_ms);
    }
  }
  return text + hex(crc32c(text), memory_sum_digits);
}

bool LogMemory::merge(std::string_view text) {
  const std::string_view body =
      text.substr(0, text.size() - std::min<std::size_t>(text.size(), memory_sum_digits));
  if (text.substr(body.size()) != hex(crc32c(body), memory_sum_digits)) return false;
  std::vector<MemoryLine> lines;
  for (std::istringstream in{std::string(body)}; !(in >> std::ws).eof();) {
    if (!read_memory_line(in, lines.emplace_back()) || lines.back().unix_ms <= 0) return false;
  }
  const std::lock_guard lock(mutex_);
  for (const MemoryLine& line : lines) {
    if (is_accepted(line.log, line.unix_ms)) continue;
    Log& log = logs_.try_emplace(line.log, Log{line.id}).first->second;
    if (log.id != line.id) continue;
    const auto [found, is_new] = log.shards.try_emplace(line.shard);
    Shard& shard = found->second;
    // A concurrent commit may be overwritten here, or overwrite this. Either number has been committed.
    if (!is_new && line.extent <= shard.extent->load()) continue;
    shard.extent->store(line.extent);
    shard.epoch = line.epoch;
    shard.stamped = line.extent;
    shard.unix_ms = line.unix_ms;
    has_changed_ = true;
  }
  return true;
}

}  // namespace shoal::journal
