#include "host/engine/partitions/handover.hpp"

#include <cstdint>
#include <set>
#include <vector>

#include "journal/crc32c.hpp"
#include "journal/fields.hpp"

namespace shoal::engine {

namespace {

constexpr std::size_t handover_key_bytes = 12;
constexpr std::size_t handover_entry_bytes = handover_key_bytes + 8;

std::string handover_key(const SourcePlan& source, const PartitionPlan& partition) {
  std::string key(handover_key_bytes, '\0');
  journal::store(key.data(), journal::crc32c(source.commits ? source.group : source.name));
  journal::store(key.data() + 4, journal::crc32c(partition.topic));
  journal::store(key.data() + 8, static_cast<std::uint32_t>(partition.partition.value));
  return key;
}

// Returns the entries without any fields of later versions, or none if the bytes are unreadable.
std::vector<std::string_view> handover_entries(std::string_view handover) {
  const std::size_t size = handover.empty() ? 0 : static_cast<unsigned char>(handover.front());
  if (size < handover_entry_bytes || (handover.size() - 1) % size != 0) return {};
  std::vector<std::string_view> entries;
  for (handover.remove_prefix(1); !handover.empty(); handover.remove_prefix(size))
    entries.push_back(handover.substr(0, handover_entry_bytes));
  return entries;
}

}  // namespace

std::string handover_of(std::span<const SourcePlan> sources, std::string_view earlier) {
  std::string entries;
  std::set<std::string, std::less<>> own;
  for (const bool commits : {false, true}) {
    for (const SourcePlan& source : sources) {
      for (const PartitionPlan& partition : source.partitions) {
        std::string entry = handover_key(source, partition);
        own.insert(entry);
        if (source.commits != commits || partition.needs_start) continue;
        entry.resize(handover_entry_bytes);
        journal::store(entry.data() + handover_key_bytes, static_cast<std::uint64_t>(partition.start.value));
        entries += entry;
      }
    }
  }
  for (const std::string_view entry : handover_entries(earlier)) {
    if (!own.contains(entry.substr(0, handover_key_bytes))) entries += entry;
  }
  if (entries.empty()) return "";
  return static_cast<char>(handover_entry_bytes) +
         entries.substr(0, handover_partitions_max * handover_entry_bytes);
}

std::optional<Offset> handed_start(std::string_view handover, const SourcePlan& source,
                                   const PartitionPlan& partition) {
  const std::string key = handover_key(source, partition);
  for (const std::string_view entry : handover_entries(handover)) {
    if (!entry.starts_with(key)) continue;
    const Offset next{
        static_cast<std::int64_t>(journal::load<std::uint64_t>(entry.data() + handover_key_bytes))};
    if (next >= Offset{0}) return next;
  }
  return std::nullopt;
}

}  // namespace shoal::engine
