#pragma once
// Session: the numbered frames that one link sends to one incarnation, across any number of connections.
// Pure.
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
  delivered,  // taken by the receiver; for membership: written to a connection
  stale,      // a membership batch that was queued when a connection failed
  replaced,   // another incarnation answers at the address
  forgotten,  // this side has forgotten the address, or the receiver the session
};

// A batch that the sender no longer needs to retain.
struct Settled {
  Batch batch;
  Outcome outcome = Outcome::delivered;
  cluster::Uid to;        // 0: it was addressed to any incarnation, and was never sent
  bool was_sent = false;  // the receiver may have taken it
};

// The sending side of one channel. The link's limit bounds the retained batches.
class SendingSession {
 public:
  FrameNumber next_number() const { return FrameNumber{last_.value + 1}; }
  // Retains a batch that was just sent. Requires: no resend is pending, and the batch has the next number, or
  // the last number if it is a further part of the same frame.
  void keep(Batch batch);

  bool has_repeat() const { return repeat_index_ < unacknowledged_.size(); }
  // Returns the pieces of the oldest frame that must be resent on this connection. Requires: has_repeat.
  void next_repeat(std::vector<std::string_view>& pieces) const;
  void repeated();

  // Returns false if the incarnation acknowledges a frame that was never sent to it.
  bool is_possible(cluster::Uid from, Progress progress) const;
  // Starts a new connection. Frames that the incarnation lacks will be resent. Frames that were sent to
  // another incarnation, or to one that has forgotten the session, are settled. Requires: is_possible.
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
  std::string node;  // the node that its bytes are charged to, across incarnations
  cluster::Uid uid;
  SessionId id;
  std::string connection;  // of the last hello: acknowledgements go there
  Progresses progress{};
  std::shared_ptr<std::array<std::size_t, channels>> held_bytes{};  // the node's total in the inboxes
};

// The sessions of all senders, and the order of their frames in each inbox. A session survives reconnects and
// `forget`, so that resent frames are still deduplicated.
class ReceivingSessions {
 public:
  using Session = std::shared_ptr<ReceivingSession>;

  enum class Verdict : std::uint8_t {
    accepted,     // the frame must now be put into its channel's inbox
    duplicate,    // the connection may continue
    from_future,  // an earlier frame is missing: the connection must be closed
    over_bound,   // the node exceeds its inbox limit: the connection must be closed
  };

  // `held_bytes_max` applies per node. Beyond `sessions_max`, the sessions with the oldest hello are evicted,
  // except those that are referenced or have a frame in an inbox.
  ReceivingSessions(std::array<std::size_t, channels> held_bytes_max, std::size_t sessions_max)
      : held_bytes_max_(held_bytes_max), sessions_max_(sessions_max) {}

  // Returns the session of an accepted hello. `node` is the result of Admission::known_by.
  Session open(std::string_view node, const Hello& hello, std::string_view connection);
  // Requires: the channel is reliable.
  Verdict receive(const Session& session, const Batch& batch);
  // The channel's consumer has taken `frames` more frames. Each of their sessions is added to `due` once.
  void taken(Channel channel, std::size_t frames, std::vector<Session>& due);

 private:
  struct Held {
    Session session;
    std::size_t bytes = 0;
  };

  const std::array<std::size_t, channels> held_bytes_max_;
  const std::size_t sessions_max_;
  std::vector<Session> sessions_;  // the oldest hello first
  std::array<std::deque<Held>, channels> held_;
};

}  // namespace shoal::transport
