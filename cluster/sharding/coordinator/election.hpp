#pragma once
// Election: whom this host follows as coordinator, and when it tries to become that itself. Safety does not
// depend on it: of two that try, the log or the members' reports let only one decide.
//
// The seat is vacant while its holder is not up, is unreachable, or has a log and has been silent for
// `silence_ms`. The oldest candidate then tries at once, the next after 1 s, the others after 2, 4, 8 … s. So
// a claim that takes long gets through in the end. Who has lost the seat first waits 1 s, doubled each time
// up to 16 s. Without a log, a holder that leaves keeps the seat while a member is unreachable, and until its
// successor has the table.

#include <cstdint>
#include <optional>

#include "cluster/sharding/protocol/config.hpp"
#include "cluster/sharding/protocol/home_table.hpp"
#include "cluster/sharding/protocol/member_list.hpp"

namespace shoal::sharding {

class Election {
 public:
  enum class Announcement : std::uint8_t { known, new_epoch, superseded };

  // `table` is this host's. All three outlive it.
  Election(const Config& config, const MemberList& member_list, const HomeTable& table)
      : config_(config), member_list_(member_list), table_(table) {}

  // A member speaks as the coordinator of an epoch.
  Announcement on_announcement(Uid speaker, std::uint64_t epoch, std::int64_t now_ms);
  // This host has been coordinator, or has tried to, and is not any more.
  void lost(std::int64_t now_ms);
  // When this host is to try, or to ask again. Requires: it is not coordinator.
  std::int64_t due_ms(std::int64_t now_ms);

  Uid holder() const { return holder_; }
  std::uint64_t epoch() const { return epoch_; }
  bool has_holder(std::int64_t now_ms) const;
  // A member may become coordinator, now or once it is up.
  bool has_candidate() const;
  // This host is to decide nothing more: it leaves, and a member can take over. A successor without a log
  // begins with the shards that are open, so it would miss the handovers of those that have closed before.
  bool must_yield() const;

 private:
  bool has_role(Uid member) const;
  // Without a log it waits for an unreachable member. With no table it also waits for members it never saw.
  bool would_successor_wait() const;
  std::optional<std::uint32_t> rank() const;

  const Config& config_;
  const MemberList& member_list_;
  const HomeTable& table_;
  Uid holder_;
  std::uint64_t epoch_ = 0;
  std::int64_t silent_at_ms_ = 0;
  std::optional<std::int64_t> vacant_since_ms_;
  std::int64_t backoff_ms_ = 0;
  std::int64_t backoff_until_ms_ = 0;
};

}  // namespace shoal::sharding
