#pragma once
// AskTable: the asks of one lane that wait for their reply, of its entities and of callers outside the lanes.
//
// Pure data, owned and used by one lane. A slot is used again with another number: a reply that comes too
// late finds nobody. Bounded by `asks_max`.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "host/lanes/ledgers/timer_queue.hpp"
#include "host/lanes/messages/envelope.hpp"
#include "host/lanes/messages/parcel.hpp"

namespace shoal::lanes {

inline constexpr std::size_t asks_max = 1'000'000;

// The shard that an ask is for, where that is on another host or moves.
struct AskTarget {
  TypeNumber type;
  ShardId shard;
  DecisionStamp decision = 0;
  HostIndex host = this_host;  // to which it was sent
  enum class Place : std::uint8_t { here, waits, sent, lost } place = Place::here;
};

struct Ask {
  EntityRef asker;  // incarnation 0: `on_reply` waits instead
  std::uint32_t continuation_id = 0;
  std::string payload;
  OnReply on_reply;
  TimerId deadline;  // set by the lane
  AskTarget target{};
};

class AskTable {
 public:
  explicit AskTable(std::uint32_t lane) : lane_(static_cast<std::uint16_t>(lane)) {}

  // Where the reply must go. Requires: room() > 0.
  ReplyAddress open(Ask ask);
  std::size_t room() const { return asks_max - size(); }

  // Null where the ask has ended.
  Ask* find(const ReplyAddress& address);
  // Takes it out. None where it has ended.
  std::optional<Ask> close(const ReplyAddress& address);
  // The address of what stands in the slot; nobody where nothing does.
  ReplyAddress in_slot(std::uint32_t slot) const;

  std::size_t size() const { return slots_.size() - free_.size(); }

  // Takes all out.
  std::vector<Ask> close_all();
  // Takes out those that entities of the shard have made, among `count` slots from `first` on.
  std::vector<Ask> close_of(TypeNumber type, ShardId shard, std::size_t first, std::size_t count);
  // Of asks that there are, or have been at once.
  std::size_t slot_count() const { return slots_.size(); }

 private:
  struct Slot {
    std::uint32_t number = 0;  // 0: free
    Ask ask;
  };

  std::uint16_t lane_;
  std::uint32_t last_number_ = 0;
  std::vector<Slot> slots_;
  std::vector<std::uint32_t> free_;
};

}  // namespace shoal::lanes
