#pragma once
// ShardTells handles the reliable tells that one shard sends and receives. A reliable tell is a one-way
// message that the sender retransmits until the receiver has acknowledged it. A durable receiver does so
// after its commit, and any other when the tell has finished.
//
// An instance is owned by the shard's journal, or by the shard itself if there is no journal, and is used
// only on the shard's lane. A tell is first sent with the other outputs of its turn (the handling of one
// message). The copy that this class keeps is for retransmissions.

#include <cstdint>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "host/engine/shard_tables/forward_queues.hpp"
#include "host/engine/shard_tables/tell_arrivals.hpp"
#include "host/engine/shard_tables/tell_failures.hpp"
#include "host/engine/shard_tables/tell_windows.hpp"
#include "host/engine/turns/turn.hpp"
#include "journal/record.hpp"

namespace shoal::engine {

class ShardTells {
 public:
  struct Options {
    std::string type;
    TypeNumber type_number{};
    ShardId shard{};
    TellTimes times;
  };

  // `positions` holds the offsets that the shard's log has recorded as processed, and must outlive this
  // object.
  ShardTells(const Options& options, SourcePositions& positions)
      : type_number_(options.type_number),
        shard_(options.shard),
        positions_(positions),
        windows_(options.type, positions, options.times),
        arrivals_(positions) {}

  // `windows` holds the sent tells until they are acknowledged, and `arrivals` tracks the received tells.
  TellWindows& windows() { return windows_; }
  const TellWindows& windows() const { return windows_; }
  TellArrivals& arrivals() { return arrivals_; }
  ForwardQueues& forwards() { return forwards_; }
  // Empty if the shard has a log.
  TellFailures& failures() { return failures_; }

  // Whether the turn finishes handling a received reliable tell that is not in the log yet. A turn that
  // stashes the tell does not finish handling it.
  bool is_finished_by(const Turn& turn) const {
    const Envelope* message = turn.message();
    return message != nullptr && message->has_tell_mark() && !turn.stashes() &&
           !arrivals_.is_held(message->tell_mark());
  }
  // Returns the form in which the log stores a received tell. The tell is stored like a consumed Kafka
  // record: the sending shard takes the place of the topic partition, and the tell's sequence number is the
  // offset.
  journal::SourcePosition position_of(const TellMark& tell) const;
  // Notes that the received tell is in the log, or will be in the next log record. Without a log, notes that
  // it has finished.
  void hold(const TellMark& tell);

  // Marks the shard as having acknowledgements to send. Returns true if the shard was not marked already.
  bool begin_acknowledging() { return !std::exchange(is_acknowledging_, true); }
  void end_acknowledging() { is_acknowledging_ = false; }
  // Whether the shard's distance has changed since the last call. The distance serves to detect deadlocks: it
  // is the number of hops from this shard to the nearest receiver that is not blocked by back-pressure.
  bool has_new_distance() {
    const std::uint8_t distance = windows_.distance();
    return std::exchange(last_distance_, distance) != distance;
  }

  // Calls `tell(const EnvelopeParts&, HostIndex)` once for each scheduled acknowledgement.
  template <class Tell>
  void take_acknowledgements(Tell&& tell);

  // Gives a sequence number to each reliable tell that a successful turn has sent, keeps a copy for
  // retransmission, and stages the tell for the next log record. Returns how many tells there were.
  std::uint32_t collect(Turn& turn);
  // Does the same for a forwarded record, and returns its mark. `type` and `cause` are the
  // `forward_type_of` and the `forward_cause` of its partition.
  TellMark collect_forward(const Turn& turn, std::string_view type, ShardId receiver, const StoredTell& tell,
                           std::uint64_t cause);
  // Does the same for a logged tell that has to go to another shard. It is sent only as a retransmission.
  void collect_readdressed(const Turn& turn, std::string_view type, ShardId receiver, const StoredTell& tell);
  // Restores the causes of the forwarded records after a recovery, and places their ids again.
  void recover_forwards(Placement& placement);
  // An upper bound on the size of the tells that are staged, that is, waiting to be written in the next log
  // record. It is 0 if there are none.
  std::size_t staged_bytes() const { return staged_bytes_; }
  // Returns the staged tells for the log record with this sequence number, in one block for each receiving
  // shard. The result is valid until a window changes.
  std::span<const journal::TellBlock> blocks(journal::Sequence record);
  // Called when the log record with the staged tells has been appended.
  void recorded();
  // Removes the staged tells again, because their log record will not be appended.
  void take_back();

  void clear() {
    recorded();
    windows_.clear();
    arrivals_.clear();
    forwards_.clear();
  }

 private:
  struct Staged {
    TellWindows::Window* window;
    std::uint64_t first;  // the window's tells from this number on are staged
  };

  void stage_last(TellWindows::Window& window);

  TypeNumber type_number_;
  ShardId shard_;
  SourcePositions& positions_;
  TellWindows windows_;
  TellArrivals arrivals_;
  ForwardQueues forwards_;
  TellFailures failures_;
  std::vector<Staged> staged_;
  std::size_t staged_bytes_ = 0;
  std::vector<journal::TellBlock> blocks_;  // the result of `blocks`
  bool is_acknowledging_ = false;
  std::uint8_t last_distance_ = 0;
};

template <class Tell>
void ShardTells::take_acknowledgements(Tell&& tell) {
  arrivals_.take_acknowledgements([&](ShardId sender, TypeNumber sender_type, HostIndex host, TellMark mark) {
    mark.distance = windows_.distance();
    mark.peer_type = type_number_;
    mark.peer_shard = shard_;
    EnvelopeParts parts;
    parts.kind = EnvelopeKind::acknowledgement;
    parts.type = sender_type;
    parts.shard = sender;
    parts.tell = &mark;
    tell(parts, host);
  });
}

}  // namespace shoal::engine
