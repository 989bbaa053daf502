#pragma once
// Load: the work and memory of each shard. Each host's LoadMeter averages its measurements, and the
// coordinator's LoadBoard collects the averages of all members. Work is in microseconds of lane time per
// second.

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
    std::uint64_t work_ns = 0;  // a counter; it may reset when the shard opens
    std::uint64_t memory_bytes = 0;
    std::uint64_t log_bytes = 0;  // what a new home has to read
  };

  std::uint64_t memory_bytes = 0;      // the host's resident memory
  std::uint64_t memory_bytes_max = 0;  // the host's limit; 0: unknown
  std::vector<Shard> shards{};
};

// Bounds: a dozen readings per open shard.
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
    std::vector<Reading> readings;  // the oldest first
  };

  std::map<ShardKey, Readings> shards_;
};

// After a move, the former home's average fills the part of the window that the new home has not measured
// yet. Bounds: one entry per member and per shard; entries of removed types are purged at twice `shards_max`.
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

  // Null if the member has not sent its loads.
  const Member* find(Uid member) const;
  // Indexed by shard. A shard without measurements gets the average of the others.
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
