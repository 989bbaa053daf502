#pragma once
// These classes track the load of each shard: its work and its memory. Each host's LoadMeter averages that
// host's measurements, and the coordinator's LoadBoard collects the averages of all members. Work is measured
// in microseconds of worker-thread time per second.

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "cluster/sharding/protocol/message.hpp"

namespace shoal::sharding {

class Region;
class MemberList;

// The interval between a host's measurements.
inline constexpr std::int64_t measure_interval_ms = 5'000;
// The window over which work is averaged.
inline constexpr std::int64_t work_window_ms = 300'000;

struct Measures {
  struct Shard {
    ShardKey key;
    std::uint64_t work_ns = 0;  // a running total, which may be reset when the shard opens
    std::uint64_t memory_bytes = 0;
    std::uint64_t log_bytes = 0;  // how much of the log the shard's next host would have to read
  };

  std::uint64_t memory_bytes = 0;      // the host's resident memory
  std::uint64_t memory_bytes_max = 0;  // the host's memory limit; 0 if unknown
  std::vector<Shard> shards{};
};

// The meter keeps at most a dozen readings per open shard.
class LoadMeter {
 public:
  // Returns the loads of the shards that are open now and were open at the previous call.
  Loads measure(const Measures& measures, const Region& region, std::int64_t now_ms);

 private:
  struct Reading {
    std::int64_t at_ms = 0;
    std::uint64_t work_ns = 0;
  };
  struct Readings {
    Decision decision;
    std::vector<Reading> readings;  // ordered oldest first
  };

  std::map<ShardKey, Readings> shards_;
};

// After a shard has moved, the previous host's average fills the part of the window that the new host has not
// measured yet. The board has one entry per member and per shard. Entries of removed types are purged when
// there are twice `shards_max` entries.
class LoadBoard {
 public:
  struct Shard {
    std::uint32_t work_us = 0;
    std::uint64_t memory_bytes = 0;
    std::uint64_t log_bytes = 0;
  };
  struct Member {
    std::uint64_t memory_bytes = 0;
    std::uint64_t memory_bytes_max = 0;
  };

  void take(Uid from, const Loads& loads);
  void forget_gone(const MemberList& member_list);

  // Returns null if the member has not sent its loads.
  const Member* find(Uid member) const;
  // The result is indexed by shard. A shard without measurements gets the average of the other shards.
  std::vector<Shard> of(TypeNumber type, std::uint32_t shards) const;

 private:
  struct Entry {
    Decision decision;
    Shard load;
    std::optional<std::uint32_t> earlier_work_us;
  };

  std::map<Uid, Member> members_;
  std::map<ShardKey, Entry> shards_;
};

}  // namespace shoal::sharding
