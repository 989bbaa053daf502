#pragma once
// TellArrivals: deduplicates and orders the reliable tells that reach a durable shard, so that each takes
// effect exactly once, in its sender's order.
//
// Pure. Owned by the shard and used only on its lane. Tells that are in the log are tracked by
// SourcePositions, with the sender as a source. This class tracks those accepted since recovery, which have
// run or are waiting for their entity. Its size is bounded by the number of sending shards.

#include <cstdint>
#include <map>
#include <vector>

#include "host/lanes/ledgers/source_positions.hpp"
#include "host/lanes/messages/envelope.hpp"

namespace shoal::lanes {

enum class TellArrival : std::uint8_t {
  next,         // it runs
  repeated,     // a duplicate: it has run, or has been accepted
  out_of_turn,  // an earlier one is missing; both will be sent again
};

class TellArrivals {
 public:
  explicit TellArrivals(SourcePositions& positions) : positions_(positions) {}

  // Classifies a tell from that host. It has to be acknowledged in any case.
  TellArrival classify(const TellMark& tell, HostIndex from = this_host);
  // Accepts the tell, which runs or waits for its entity. Requires: it is next.
  void taken(const TellMark& tell);
  // Refuses the tell under back-pressure. It and all later ones are requested again later. Requires: it is
  // next.
  void refused(const TellMark& tell);

  // Whether the tell is in the log, or staged for it.
  bool is_held(const TellMark& tell) const;
  // All of the sender's tells below the result have finished. It is 0 if the log does not know the sender.
  Offset low_of(const TellMark& tell) const;

  // Schedules an acknowledgement to the sender.
  void acknowledge_later(const TellMark& tell) { sender_of(tell).is_ack_due = true; }
  // Requests the refused tells again, when there may be capacity. Returns true if there are any.
  bool want_refused();
  // Schedules acknowledgements with the shard's new distance for refused senders. Returns true if there are
  // any.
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
  // Calls `tell(ShardId, TypeNumber, HostIndex, const TellMark&)` once for each scheduled acknowledgement,
  // with its destination.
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
