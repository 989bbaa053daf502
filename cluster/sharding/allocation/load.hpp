#pragma once
// Load: how much work and memory each shard takes. A host measures, its LoadMeter makes means of that, and
// the coordinator's LoadBoard keeps the means of all members. Work is in microseconds of a lane's time a
// second.

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "cluster/sharding/protocol/message.hpp"

namespace shoal::sharding {

class Region;
class MemberList;

// A host measures so often.
inline constexpr std::int64_t measure_interval_ms = 5'000;
// Work is the mean of so long.
inline constexpr std::int64_t work_window_ms = 300'000;

struct Measures {
  struct Shard {
    ShardKey key;
    std::uint64_t work_ns = 0;  // a counter; it may begin anew when the shard opens
    std::uint64_t memory_bytes = 0;
    std::uint64_t log_bytes = 0;  // that a new home has to read
  };

  std::uint64_t memory_bytes = 0;      // of the host, resident
  std::uint64_t memory_bytes_max = 0;  // its limit; 0: not known
  std::vector<Shard> shards{};
};

// Bounds: a dozen readings of each open shard.
class LoadMeter {
 public:
  // Of the shards that are open, and were open at the last call, too.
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

// A shard that has moved counts with its former home's mean, for the part of the window that its new home has
// not measured. Bounds: one entry a member, and one a shard; those of former types go when there are twice
// `shards_max`.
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

  // Null where the member has sent nothing.
  const Member* find(Uid member) const;
  // By shard. One that nobody has measured has the mean of the others.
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
