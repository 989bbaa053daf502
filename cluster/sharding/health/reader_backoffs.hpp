#pragma once
// ReaderBackoffs lists the members that have recently failed to read ahead in a log, for example because
// their disk is full. During its backoff, a member gets no planned moves except manual ones, and becomes a
// standby only if no other member can. The backoff doubles with each further failure, from 1 to 64 minutes.
//
// There is at most one entry per member.

#include <algorithm>
#include <cstdint>
#include <map>

#include "cluster/sharding/protocol/member_list.hpp"

namespace shoal::sharding {

class ReaderBackoffs {
 public:
  // Failures during a backoff have the same cause, so they do not extend it.
  void failed(Uid member, std::int64_t now_ms) {
    if (has(member, now_ms)) return;
    Entry& entry = entries_[member];
    entry.length_ms = std::clamp(2 * entry.length_ms, length_ms_min, length_ms_max);
    entry.end_ms = now_ms + entry.length_ms;
  }
  // Makes the member's next backoff the shortest one.
  void succeeded(Uid member) {
    if (const auto found = entries_.find(member); found != entries_.end()) found->second.length_ms = 0;
  }
  void forget_gone(const MemberList& member_list) {
    std::erase_if(entries_,
                  [&](const auto& each) { return member_list.presence(each.first) == Presence::gone; });
  }

  bool has(Uid member, std::int64_t now_ms) const {
    const auto found = entries_.find(member);
    return found != entries_.end() && now_ms < found->second.end_ms;
  }
  // Returns when the next backoff ends.
  std::int64_t next_end_ms(std::int64_t now_ms) const {
    std::int64_t next_ms = never_ms;
    for (const auto& [member, entry] : entries_) {
      if (now_ms < entry.end_ms) next_ms = std::min(next_ms, entry.end_ms);
    }
    return next_ms;
  }

 private:
  static constexpr std::int64_t length_ms_min = 60'000;
  static constexpr std::int64_t length_ms_max = 64 * length_ms_min;

  struct Entry {
    std::int64_t length_ms = 0;
    std::int64_t end_ms = 0;
  };

  std::map<Uid, Entry> entries_;
};

}  // namespace shoal::sharding
