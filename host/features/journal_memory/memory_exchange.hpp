#pragma once
// MemoryExchange asks each new member what it remembers of the journal, because a shard may open on another
// host than the one that wrote its last records. This object must outlive the OtherMembers that it was given.
// [control]

#include <atomic>
#include <chrono>
#include <map>
#include <memory>

#include "host/services/other_members.hpp"
#include "journal/log_memory.hpp"

namespace shoal::control {

class MemoryExchange {
 public:
  using Clock = std::chrono::steady_clock;

  explicit MemoryExchange(journal::LogMemory& memory) : memory_(memory) {}

  void attach(OtherMembers& others);
  void poll(Clock::time_point now);
  // Whether, at the last `poll`, a call to each reachable member had either succeeded or failed.
  bool has_tried_all() const { return has_tried_all_; }

 private:
  struct Member {
    std::atomic<bool> is_tried{false};
    std::atomic<bool> has_answered{false};
    Clock::time_point retry_due{};
  };

  journal::LogMemory& memory_;
  OtherMembers* others_ = nullptr;
  std::map<cluster::Uid, std::shared_ptr<Member>> members_;
  bool has_tried_all_ = false;
};

}  // namespace shoal::control
