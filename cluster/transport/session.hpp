#pragma once
// Session: the numbered frames that one link sends to one incarnation, over any number of connections. Pure.
//
//   sender:    waiting ─► numbered, sent and kept ─────────────────────────────► settled: its room is free
//                            │  again after a welcome that lacks it               ▲ acknowledgement
//   receiver:                └─► received: in the inbox ─► taken by the channel's owner
//
// Each reliable channel counts its frames from 1. A connection loses no frame in its middle, so frames are
// sent again only on a new connection, and the receiver accepts only the next number.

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
  delivered,  // taken by the other side; of membership: given to a connection
  stale,      // of membership: it waited when a connection failed
  replaced,   // another incarnation answers at the address
  forgotten,  // this side has given the address up, or the other side the session
};

// A batch that the sender needs no more. Its room is free.
struct Settled {
  Batch batch;
  Outcome outcome = Outcome::delivered;
  cluster::Uid to;        // 0: it was for whoever is at the address, and was never sent
  bool was_sent = false;  // the other side may have taken it
};

// The sender's side of one channel. The link bounds what it keeps.
class SendingSession {
 public:
  FrameNumber next_number() const { return FrameNumber{last_.value + 1}; }
  // Keeps a batch that was just sent. Requires: no repeat is due, and the batch has the next number or, as a
  // further part of the same frame, the last one.
  void keep(Batch batch);

  bool has_repeat() const { return repeat_index_ < unacknowledged_.size(); }
  // The pieces of the oldest frame that this connection has yet to carry. Requires: has_repeat.
  void next_repeat(std::vector<std::string_view>& pieces) const;
  void repeated();

  // False where the incarnation claims a frame that was never sent to it.
  bool is_possible(cluster::Uid from, Progress progress) const;
  // A new connection begins. What the incarnation lacks is to be repeated; what was sent to another one, or
  // to one that has forgotten the session, is settled. Requires: is_possible.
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

// The receiver's side of all channels of one session.
struct ReceivingSession {
  std::string node;  // who answers for its bytes, whatever the incarnation
  cluster::Uid uid;
  SessionId id;
  std::string connection;  // of the last hello: acknowledgements go there
  Progresses progress{};
  std::shared_ptr<std::array<std::size_t, channels>> held_bytes{};  // in the inboxes, of all of the node's
};

// The sessions of all who send to this node, and the order of their frames in each inbox. A session outlives
// its connections and `forget`, so that a frame that comes again is still known.
class ReceivingSessions {
 public:
  using Session = std::shared_ptr<ReceivingSession>;

  enum class Verdict : std::uint8_t {
    accepted,     // the frame belongs into the inbox of its channel now
    duplicate,    // the connection may go on
    from_future,  // a frame is missing before it: the connection has to end
    over_bound,   // the node has more waiting here than it may: the connection has to end
  };

  // `held_bytes_max` is of one node. Beyond `sessions_max`, the sessions with the oldest hello are forgotten,
  // but none that somebody holds or that has a frame in an inbox.
  ReceivingSessions(std::array<std::size_t, channels> held_bytes_max, std::size_t sessions_max)
      : held_bytes_max_(held_bytes_max), sessions_max_(sessions_max) {}

  // The session of a hello that was accepted. `node` is what Admission knows the sender by.
  Session open(std::string_view node, const Hello& hello, std::string_view connection);
  // Requires: the channel is reliable.
  Verdict receive(const Session& session, const Batch& batch);
  // The owner of the channel has taken so many more frames. Their sessions are added to `due`, each once.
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
