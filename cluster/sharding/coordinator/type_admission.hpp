#pragma once
// TypeAdmission decides when an entity type enters and leaves the coordinator's table, and when its shards
// are first given out. It has at most one entry per type.

#include <cstdint>
#include <map>
#include <vector>

#include "cluster/sharding/allocation/type_snapshot.hpp"

namespace shoal::sharding {

class TypeAdmission {
 public:
  explicit TypeAdmission(const CoordinatorState& known) : known_(known) {}

  // Starts a review, which is one pass in which the coordinator decides what to change.
  void begin(std::int64_t now_ms);
  // Appends the offered types that `table` lacks, as far as they fit.
  void admit(const HomeTable& table, std::vector<TypeRecord>& records) const;
  // Whether the type has to be removed from the table.
  bool is_abandoned(TypeNumber number) const;
  // Whether the type runs nowhere, and waits for members that may be about to offer it. Otherwise the fastest
  // member would get all its shards. The wait ends after a timeout.
  bool awaits_members(const TypeSnapshot& snapshot);
  std::int64_t wakeup_ms() const { return wakeup_ms_; }

 private:
  std::int64_t timeout_ms(const TypeSnapshot& snapshot) const;

  const CoordinatorState& known_;
  std::int64_t now_ms_ = 0;
  std::int64_t wakeup_ms_ = never_ms;
  std::map<TypeNumber, std::int64_t> since_ms_;  // of the types that run nowhere, but could
};

}  // namespace shoal::sharding
