#pragma once
// A session consists of the numbered frames that one Link sends to one incarnation (process run) of a node,
// across any number of connections. The classes here keep the state of both ends, and do no I/O. Each
// connection starts with the sender's hello, and the receiver's welcome then says which frames it already
// has.
//
//   sender:    queued ─► numbered, sent and retained ────────────────────────────► settled: capacity is freed
//                            │  resent after a welcome that lacks it              ▲ acknowledgement
//   receiver:                └─► received: in the inbox ─► taken by the channel's consumer
//
// Each reliable channel numbers its frames from 1. TCP loses no frames within a connection, so frames are
// resent only on a new connection, and the receiver accepts only the next number.

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/transport/frame.hpp"
#include "cluster/transport/hello.hpp"

namespace shoal::transport {

enum class Outcome : std::uint8_t {
  delivered,  // the receiver has taken the batch; a membership batch was only written to a connection
  stale,      // a membership batch that was queued when a connection failed
  replaced,   // another incarnation answers at the address
  forgotten,  // this side has forgotten the address, or the receiver has forgotten the session
};

// A batch that the sender no longer needs to retain.
struct Settled {
  Batch batch;
  Outcome outcome = Outcome::delivered;
  cluster::Uid to;        // 0 if the batch was addressed to any incarnation, and was never sent
  bool was_sent = false;  // if true, the receiver may have taken the batch
};

// The sending side of one channel. The Link's byte limit bounds the retained batches.
class SendingSession {
 public:
  FrameNumber next_number() const { return FrameNumber{last_.value + 1}; }
  // Retains a batch that was just sent. One frame may carry several batches, which then share the frame's
  // number. Requires: no resend is pending, and the batch has the number of the next frame or of the last
  // frame.
  void keep(Batch batch);

  // Whether a retained frame still has to be resent on this connection.
  bool has_repeat() const { return repeat_index_ < unacknowledged_.size(); }
  // Returns the pieces of the oldest frame that must be resent on this connection. Requires: has_repeat.
  void next_repeat(std::vector<std::string_view>& pieces) const;
  // Called when the frame from `next_repeat` has been resent.
  void repeated();

  // Returns false if the incarnation acknowledges a frame that was never sent to it.
  bool is_possible(cluster::Uid from, Progress progress) const;
  // Starts a new connection. Frames that the incarnation lacks will be resent. Frames that were sent to
  // another incarnation, or to an incarnation that has forgotten the session, are settled. Requires:
  // is_possible.
  void resume(cluster::Uid with, Progress progress, std::vector<Settled>& settled);
  // Requires: is_possible.
  void acknowledge(Progress progress, std::vector<Settled>& settled);
  void drop_all(Outcome outcome, std::vector<Settled>& settled);

  bool empty() const { return unacknowledged_.empty(); }
  bool is_all_received() const { return received_ == last_; }

 private:
  void settle_through(FrameNumber number, Outcome outcome, std::vector<Settled>& settled);
  void skip_through(FrameNumber number);

  cluster::Uid to_;
  std::deque<Batch> unacknowledged_;  // the batches of one frame have the same number
  std::size_t repeat_index_ = 0;
  FrameNumber last_;
  FrameNumber received_;
};

// The receiving side of all channels of one session.
struct ReceivingSession {
  std::string node;  // the node that the session's bytes are charged to, across incarnations
  cluster::Uid uid;
  SessionId id;
  std::string connection;  // the connection of the last hello, to which acknowledgements go
  Progresses progress{};
  std::shared_ptr<std::array<std::size_t, channels>> held_bytes{};  // the node's total bytes in each inbox
};

// The sessions of all senders, and the order of their frames in each inbox. A session survives reconnects and
// `forget`, so that resent frames are still deduplicated.
class ReceivingSessions {
 public:
  using Session = std::shared_ptr<ReceivingSession>;

  enum class Verdict : std::uint8_t {
    accepted,     // the frame must now be put into its channel's inbox
    duplicate,    // the frame was received before; the connection may continue
    from_future,  // an earlier frame is missing, so the connection must be closed
    over_bound,   // the node exceeds its inbox limit, so the connection must be closed
  };

  // `held_bytes_max` applies per node. Beyond `sessions_max`, the sessions with the oldest hello are evicted,
  // except for sessions that are still referenced or have a frame in an inbox.
  ReceivingSessions(std::array<std::size_t, channels> held_bytes_max, std::size_t sessions_max)
      : held_bytes_max_(held_bytes_max), sessions_max_(sessions_max) {}

  // Returns the session of an accepted hello. `node` is the result of Admission::known_by.
  Session open(std::string_view node, const Hello& hello, std::string_view connection);
  // Requires: the channel is reliable.
  Verdict receive(const Session& session, const Batch& batch);
  // Called when the channel's consumer has taken `frames` more frames. The session of each such frame is
  // added to `due` once.
  void taken(Channel channel, std::size_t frames, std::vector<Session>& due);

 private:
  struct Held {
    Session session;
    std::size_t bytes = 0;
  };

  const std::array<std::size_t, channels> held_bytes_max_;
  const std::size_t sessions_max_;
  std::vector<Session> sessions_;  // sorted by the time of their last hello, oldest first
  std::array<std::deque<Held>, channels> held_;
};

}  // namespace shoal::transport
