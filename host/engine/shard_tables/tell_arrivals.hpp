#pragma once
// TellArrivals deduplicates and orders the reliable tells that reach a shard, so that each tell takes
// effect once, in its sender's order. A reliable tell is a numbered one-way message that the sending
// shard retransmits until it is acknowledged.
//
// SourcePositions tracks the tells that are already in the log, and treats each sender like a Kafka
// partition. In a shard without a log, it tracks those that have finished. This class tracks the tells that
// were accepted since recovery, which have run or are waiting for their entity. Its size is bounded by the
// number of sending shards. The object does no I/O. It is owned by the shard and used only on the shard's
// lane.

#include <cstdint>
#include <map>
#include <utility>

#include "host/engine/messages/envelope.hpp"
#include "host/engine/shard_tables/source_positions.hpp"

namespace shoal::engine {

enum class TellArrival : std::uint8_t {
  next,         // the tell is the next in its sender's order, and may run
  repeated,     // the tell is a duplicate of one that has run or been accepted
  out_of_turn,  // an earlier tell is missing; the sender will retransmit both
};

class TellArrivals {
 public:
  explicit TellArrivals(SourcePositions& positions) : positions_(positions) {}
  TellArrivals(const TellArrivals&) = delete;
  TellArrivals& operator=(const TellArrivals&) = delete;

  // Classifies a tell that came from the host `from`. The sender must get an acknowledgement in any case.
  TellArrival classify(const TellMark& tell, HostIndex from = this_host);
  // Accepts the tell, which then runs or waits for its entity. Requires: the tell was classified as `next`.
  void taken(const TellMark& tell);
  // Refuses the tell because of back-pressure. The sender is later asked to retransmit this tell and all
  // following ones. Requires: the tell was classified as `next`.
  void refused(const TellMark& tell);

  // Whether the tell is in the log, or will be in the next log record.
  bool is_held(const TellMark& tell) const {
    const auto* position = positions_.find(tell.source, partition_of(tell));
    return position != nullptr && position->holds(Offset{static_cast<std::int64_t>(tell.number)});
  }
  // Returns the number below which all tells of this tell's sender have finished, or 0 if the log does not
  // know the sender.
  Offset low_of(const TellMark& tell) const {
    const auto* position = positions_.find(tell.source, partition_of(tell));
    return position == nullptr ? Offset{0} : position->low;
  }

  // Schedules an acknowledgement to the sender.
  void acknowledge_later(const TellMark& tell) { sender_of(tell).is_ack_due = true; }
  // Asks one sender to retransmit its unacknowledged tells.
  void want_again(const TellMark& tell) { sender_of(tell).wants_again = sender_of(tell).is_ack_due = true; }
  // Returns the number of the next tell that is expected from a shard with a log.
  std::uint64_t next_from(std::uint32_t source, ShardId sender) const;
  // Sets TellMark::wait for the senders of unfinished forwarded records, to `wait_of(source, ShardId)`.
  // Returns true if that has scheduled an acknowledgement, as each change does, and with `repeats` each wait.
  template <class WaitOf>
  bool note_waits(WaitOf&& wait_of, bool repeats);
  // Asks the senders to retransmit the refused tells; call it when there may be capacity again. Returns true
  // if any tells were refused.
  bool want_refused();
  // Schedules an acknowledgement for each sender whose tells were refused, so that the sender learns this
  // shard's new distance (the hop count for deadlock detection; see TellWindows::distance). Returns true if
  // there are such senders.
  bool notify_refused();
  // Like `notify_refused`, for every sender.
  bool notify_all();
  // Whether any sender has a tell that is refused, or is taken but unfinished.
  bool has_waiting_senders() const;
  // Whether a checkpoint may omit this sender's entry, because the sender has no log and has sent nothing
  // since this shard's recovery.
  bool is_obsolete(std::uint32_t source, Partition partition) const {
    return partition.value < 0 && !senders_.contains({source, partition});
  }
  // Returns the partition number under which the log tracks the sender: the sender's shard number, or -1 -
  // shard if the sender has no log.
  static Partition partition_of(const TellMark& tell) {
    const auto shard = static_cast<std::int32_t>(tell.peer_shard.value);
    return Partition{tell.is_volatile ? ~shard : shard};
  }
  // Calls `tell(ShardId, TypeNumber, HostIndex, const TellMark&)` once for each scheduled acknowledgement,
  // with its destination.
  template <class Tell>
  void take_acknowledgements(Tell&& tell);

  void clear() {
    senders_.clear();
    recent_ = nullptr;
  }

 private:
  struct Key {
    std::uint32_t source;
    Partition partition;

    friend constexpr auto operator<=>(const Key&, const Key&) = default;
  };
  struct Sender {
    TypeNumber type{};
    HostIndex host = this_host;  // the host from which the sender's last tell came
    std::uint64_t next = 0;
    bool is_ack_due = false;
    bool was_refused = false;
    bool wants_again = false;
    bool forwards = false;
    ForwardWait wait = ForwardWait::none;
  };

  std::uint64_t finished_below(const Key& key) const {
    const auto* position = positions_.find(key.source, key.partition);
    return position == nullptr ? 0 : static_cast<std::uint64_t>(position->low.value);
  }
  // Tells arrive in runs from one sender, so a run needs only one search.
  Sender& sender_of(const TellMark& tell) {
    const Key key{tell.source, partition_of(tell)};
    if (recent_ == nullptr || recent_->first != key) recent_ = &*senders_.try_emplace(key).first;
    return recent_->second;
  }

  SourcePositions& positions_;
  std::map<Key, Sender> senders_;
  std::pair<const Key, Sender>* recent_ = nullptr;  // the result of the last search
};

template <class WaitOf>
bool TellArrivals::note_waits(WaitOf&& wait_of, bool repeats) {
  bool any = false;
  for (auto& [key, sender] : senders_) {
    if (!sender.forwards) continue;
    const ForwardWait wait =
        finished_below(key) < sender.next
            ? wait_of(key.source, ShardId{static_cast<std::uint32_t>(key.partition.value)})
            : ForwardWait::none;
    if (std::exchange(sender.wait, wait) != wait || (repeats && wait != ForwardWait::none))
      sender.is_ack_due = any = true;
  }
  return any;
}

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
    mark.is_forward = sender.forwards;
    mark.wait = sender.wait;
    sender.wants_again = false;
    tell(mark.peer_shard, sender.type, sender.host, mark);
  }
}

}  // namespace shoal::engine
