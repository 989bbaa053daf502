#pragma once
// An InputReport says how far a lane, a host or a cluster has worked off its input.

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <string>

namespace shoal::engine {

struct InputReport {
  struct OfType {
    std::uint32_t shard_count = 0;
    std::set<std::uint32_t> open_shards{};
    // These shards have finished the Kafka records and the reminders from before this Unix time.
    std::int64_t finished_until_ms = INT64_MAX;
    std::int64_t tell_age_ms = 0;  // see below
    // The numbers of the types to which a durable type has ever sent a message, as far as its logs know.
    std::set<std::uint32_t> receivers{};

    bool is_complete() const { return open_shards.size() == shard_count; }
  };

  void merge(const InputReport& other) {
    tell_age_ms = std::max(tell_age_ms, other.tell_age_ms);
    for (const auto& [name, from] : other.types) {
      OfType& to = types[name];
      to.shard_count = std::max(to.shard_count, from.shard_count);
      to.open_shards.insert(from.open_shards.begin(), from.open_shards.end());
      to.finished_until_ms = std::min(to.finished_until_ms, from.finished_until_ms);
      to.tell_age_ms = std::max(to.tell_age_ms, from.tell_age_ms);
      to.receivers.insert(from.receivers.begin(), from.receivers.end());
    }
  }

  std::map<std::string, OfType> types;
  // No unacknowledged reliable tell is older. It is an age, because the hosts' clocks differ.
  std::int64_t tell_age_ms = 0;
};

}  // namespace shoal::engine
