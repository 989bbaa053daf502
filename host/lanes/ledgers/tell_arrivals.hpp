#pragma once
// TellArrivals: which of the reliable tells that come to a durable shard run, so that each has its effect
// once and those of one sender run in the order of their numbers.
//
// Pure. Owned by one shard and used only on its lane. What the shard's log holds stands in its
// SourcePositions, with the sender as a source; here is what has been taken in since the log was read: it has
// run, or waits for its entity. Bounded by the shards that send.

#include <cstdint>
#include <map>
#include <vector>

#include "host/lanes/ledgers/source_positions.hpp"
#include "host/lanes/messages/envelope.hpp"

namespace shoal::lanes {

enum class TellArrival : std::uint8_t {
  next,         // it runs
  repeated,     // it has run, or has been taken in
  out_of_turn,  // one before it has not come: it comes again after that one
};

class TellArrivals {
 public:
  explicit TellArrivals(SourcePositions& positions) : positions_(positions) {}

  // Decides about a tell that has come from that host. It is to be acknowledged in any case.
  TellArrival classify(const TellMark& tell, HostIndex from = this_host);
  // It runs or waits: the one after it is next. Requires: it is next.
  void taken(const TellMark& tell);
  // It has no room now: all from it on are wanted again when there is some. Requires: it is next.
  void refused(const TellMark& tell);

  // Whether the log holds it, or will with what is staged.
  bool is_held(const TellMark& tell) const;
  // All below it have finished. Where the log does not know the sender: 0.
  Offset low_of(const TellMark& tell) const;

  // The sender is to be told how far its tells count.
  void acknowledge_later(const TellMark& tell) { sender_of(tell).is_ack_due = true; }
  // There may be room again: those that were refused are wanted. True where there are any.
  bool want_refused();
  // The senders of refused tells are to be told the shard's new distance. True where there are any.
  bool notify_refused();
  // A checkpoint may omit the position: its sender has no log, and has sent nothing since the log was read.
  bool is_obsolete(std::uint32_t source, Partition partition) const {
    return partition.value < 0 && !senders_.contains({source, partition});
  }
  // The partition under which the log keeps the sender: its shard, or -1 - shard if it has no log.
  static Partition partition_of(const TellMark& tell) {
    const auto shard = static_cast<std::int32_t>(tell.peer_shard.value);
    return Partition{tell.is_volatile ? ~shard : shard};
  }
  // Calls `tell(ShardId, TypeNumber, HostIndex, const TellMark&)` for each acknowledgement that is due, with
  // the shard it goes to; from then on none is.
  template <class Tell>
  void take_acknowledgements(Tell&& tell);

  void clear() { senders_.clear(); }

 private:
  struct Key {
    std::uint32_t source;
    Partition partition;

    friend constexpr auto operator<=>(const Key&, const Key&) = default;
  };
  struct Sender {
    TypeNumber type{};
    HostIndex host = this_host;  // from which its last tell came
    std::uint64_t next = 0;
    bool is_ack_due = false;
    bool was_refused = false;
    bool wants_again = false;
  };

  Sender& sender_of(const TellMark& tell) { return senders_[{tell.source, partition_of(tell)}]; }

  SourcePositions& positions_;
  std::map<Key, Sender> senders_;
};

template <class Tell>
void TellArrivals::take_acknowledgements(Tell&& tell) {
  for (auto& [key, sender] : senders_) {
    if (!sender.is_ack_due) continue;
    sender.is_ack_due = false;
    TellMark mark;
    mark.source = key.source;
    mark.is_volatile = key.partition.value < 0;
    mark.peer_shard =
        ShardId{static_cast<std::uint32_t>(mark.is_volatile ? ~key.partition.value : key.partition.value)};
    mark.number = static_cast<std::uint64_t>(low_of(mark).value);
    mark.again = sender.wants_again;
    sender.wants_again = false;
    tell(mark.peer_shard, sender.type, sender.host, mark);
  }
}

}  // namespace shoal::lanes
