#pragma once
// ShardTells: a shard's part in reliable tells: those it sends, from the turn that sends them until they are
// acknowledged, and those it receives. A shard without a log only sends them.
//
// Owned by the shard's journal, or by the shard if it has none. Used only on its lane. A tell first leaves
// with the other outputs of its turn; the copy here is for retransmissions.

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "host/lanes/ledgers/tell_arrivals.hpp"
#include "host/lanes/ledgers/tell_windows.hpp"
#include "host/lanes/turns/turn.hpp"
#include "journal/record.hpp"

namespace shoal::lanes {

class ShardTells {
 public:
  struct Options {
    std::string type;
    TypeNumber type_number{};
    ShardId shard{};
    TellTimes times;
  };

  // `positions` are those of the shard's log. They outlive this.
  ShardTells(const Options& options, SourcePositions& positions)
      : type_number_(options.type_number),
        shard_(options.shard),
        positions_(positions),
        windows_(options.type, positions, options.times),
        arrivals_(positions) {}

  TellWindows& windows() { return windows_; }
  const TellWindows& windows() const { return windows_; }
  TellArrivals& arrivals() { return arrivals_; }

  // Whether the turn completes a reliable tell that is not in the log yet. A stashed tell is not complete.
  bool is_finished_by(const Turn& turn) const {
    const Envelope* message = turn.message();
    return message != nullptr && message->has_tell_mark() && !turn.stashes() &&
           !arrivals_.is_held(message->tell_mark());
  }
  // The log stores a received tell as a position, with its sender as the source.
  journal::SourcePosition position_of(const TellMark& tell) const;
  // Notes that the tell is in the log, or will be in its next record.
  void hold(const TellMark& tell);

  // Marks the shard as having acknowledgements to send. Returns true if it was not marked already.
  bool begin_acknowledging() { return !std::exchange(is_acknowledging_, true); }
  void end_acknowledging() { is_acknowledging_ = false; }
  // Whether the shard's distance has changed since the last call.
  bool has_new_distance() {
    const std::uint8_t distance = windows_.distance();
    return std::exchange(last_distance_, distance) != distance;
  }

  // Calls `tell(const EnvelopeParts&, HostIndex)` once for each scheduled acknowledgement.
  template <class Tell>
  void take_acknowledgements(Tell&& tell);

  // Numbers and retains the reliable tells of a successful turn. Returns their number.
  std::uint32_t collect(Turn& turn);
  // The number of tells that are not in a record yet.
  std::size_t staged() const { return staged_.size(); }
  // Adds the staged tells to the record with this sequence, after its emits.
  void add_emits(journal::Sequence sequence, std::vector<journal::Emit>& emits,
                 std::vector<journal::Header>& headers);
  void recorded() { staged_.clear(); }
  // Undoes the staging, because the record will not be appended.
  void take_back();

  void clear() {
    staged_.clear();
    windows_.clear();
    arrivals_.clear();
  }

 private:
  struct Staged {
    TellWindows::Window* window;
    std::uint64_t number;
  };

  TypeNumber type_number_;
  ShardId shard_;
  SourcePositions& positions_;
  TellWindows windows_;
  TellArrivals arrivals_;
  std::vector<Staged> staged_;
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

// Returns the emit that represents a tell in the log. Requires: `headers` has spare capacity for its headers,
// so that spans into it stay valid.
journal::Emit emit_of(const TellWindows::Window& window, const StoredTell& tell,
                      std::vector<journal::Header>& headers);

}  // namespace shoal::lanes
