#pragma once
// An Outbox holds the transport thread's send queues for one address. It chooses the next frame by channel
// priority, and keeps sent frames until the receiver has taken them. It does no I/O. `take_settled` returns
// every batch exactly once, when the batch is settled (delivered or dropped).
//
// A batch may be addressed to one incarnation (process run) of the node. If a different incarnation is
// connected, either of the two may be the newer one, because a connection can outlast its process. The batch
// is therefore dropped only on the evidence of a connection that was opened after the batch was queued.

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <span>
#include <string_view>
#include <vector>

#include "cluster/transport/frame.hpp"
#include "cluster/transport/hello.hpp"
#include "cluster/transport/session.hpp"

namespace shoal::transport {

class Outbox {
 public:
  // Batches of one channel are merged until the frame has this size.
  static constexpr std::size_t frame_bytes_joined = 64 * 1024;
  // How many dead incarnations are remembered. Batches for these incarnations are dropped without
  // reconnecting.
  static constexpr std::size_t gone_max = 8;

  // Writes the pieces of one frame to the connection. Returns false if the connection did not accept the
  // pieces.
  using Send = std::function<bool(std::span<const std::string_view>)>;

  // A `to` of 0 means whichever incarnation is at the address when the batch is first sent.
  void put(Batch batch, cluster::Uid to);

  // Called when a new connection is being opened.
  void connecting() { ++connection_count_; }
  // Handles the peer's welcome, its reply to a new connection. This function and `acknowledge` return false,
  // and change nothing, if the peer acknowledges a frame that was never sent to it.
  bool welcome(const Welcome& welcome);
  // Requires: the acknowledgement came on the connection of the last welcome.
  bool acknowledge(const Progresses& progress);

  // Sends the oldest frame of the highest-priority channel.
  // Requires: a welcome has arrived, `has_frame()`, and not `is_in_doubt()`.
  void send_frame(const Send& send);

  void drop_stale();  // drops the queued membership messages
  void drop_all();
  // Replaces `settled` with the batches that were settled since the last call.
  void take_settled(std::vector<Settled>& settled);

  bool empty() const { return !has_frame() && !keeps_frames(); }
  // Whether a frame is waiting to be sent or resent.
  bool has_frame() const;
  // Whether sent frames are retained because the remote consumer has not taken them yet.
  bool keeps_frames() const;
  // Whether nothing is left to send, and all retained frames have reached the receiver's inbox.
  bool is_all_received() const;
  // Whether a batch is addressed to another incarnation than the one that sent the last welcome. Only a new
  // connection can tell which incarnation is at the address.
  bool is_in_doubt() const { return is_in_doubt_; }

 private:
  struct Waiting {
    Batch batch;
    cluster::Uid to;
    std::uint64_t connection_count = 0;  // the value of `connection_count_` when the batch was queued
  };

  void queue(Waiting waiting);
  void note_gone(cluster::Uid uid);
  bool is_possible(cluster::Uid from, const Progresses& progress) const;
  void send_new(Channel channel, const Send& send);
  void drop_waiting(Channel channel, Outcome outcome);

  std::array<std::deque<Waiting>, channels> waiting_;
  std::array<SendingSession, channels> sessions_;  // unused for the membership channel
  std::vector<Settled> settled_;
  std::vector<std::string_view> pieces_;  // a reused buffer
  cluster::Uid there_;                    // the incarnation that sent the last welcome
  std::vector<cluster::Uid> gone_;        // the dead incarnations, oldest first
  std::uint64_t connection_count_ = 0;
  bool is_in_doubt_ = false;
};

}  // namespace shoal::transport
