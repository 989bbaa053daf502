#pragma once
// MessageRouter delivers the outgoing messages of one lane to the destination lanes. It registers asks, and
// packs the messages into one batch per destination, which takes one entry in the destination's inbox. Only
// the sending lane, which owns the router, uses it.
//
// If a destination's inbox is full, the messages for that destination wait here, and later messages queue
// behind them to preserve each sender's order. The sending lane then consumes no Kafka records for up to
// `Options::hold`. If the router is `full()` after that time, the waiting messages are refused, which breaks
// a deadlock between lanes. `outgoing_bytes_max` limits the messages that wait for all other lanes together,
// and separately the messages that this lane has sent to itself. Beyond that limit, a message is refused at
// once.
//
// Replies and acknowledgements (one per sender) travel in separate batches. They are never refused, because
// the requests that they answer were already limited.
//
// The waiting messages for a destination are split into batches of about the inbox's size limit, so that the
// destination can free each batch after running it. All of these batches are put into the inbox at once. The
// inbox is then over its limit, and accepts no new batches until the destination has reached the last of
// them.

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <utility>
#include <vector>

#include "host/engine/messages/inbox.hpp"
#include "host/engine/messages/lane_clock.hpp"
#include "host/engine/messages/message_batch.hpp"
#include "host/engine/messages/outgoing_messages.hpp"
#include "host/engine/outputs/ask_table.hpp"
#include "host/engine/turns/catalogue.hpp"

namespace shoal::engine {

class RemoteRouter;

class MessageRouter {
 public:
  struct Options {
    std::uint32_t lane = 0;
    std::vector<Inbox*> inboxes;           // indexed by lane; this lane's entry is unused
    const Catalogue* catalogue = nullptr;  // the lane's catalogue, which maps shards to lanes
    std::chrono::nanoseconds hold{0};
    LaneClock clock;                 // read only when a destination is full
    RemoteRouter* remote = nullptr;  // routes to other hosts; null without a cluster
  };
  // Registers an ask as awaiting a reply, and sets the ask's reply address.
  using OpenAsk = std::function<void(const AskStart&, Envelope& ask)>;

  explicit MessageRouter(Options options);

  const std::vector<Inbox*>& inboxes() const { return options_.inboxes; }

  // Copies the messages between the marks into the batches for their destinations.
  void route(OutgoingMessages& outgoing, const OutgoingMessages::Mark& begin,
             const OutgoingMessages::Mark& end, const OpenAsk& open_ask);
  // Delivers as many of the routed messages as possible.
  void deliver();

  // Returns the messages whose destination was full for too long. The buffers may be large, so they are never
  // copied.
  std::vector<EnvelopeBuffer> take_refused() { return std::exchange(refused_, {}); }

  // The size of the messages that wait for full lanes or for this lane.
  std::size_t bytes() const { return waiting_bytes() + local_->bytes(); }
  // Whether messages are waiting for a full lane.
  bool blocked() const { return blocked_ > 0; }
  // Whether some messages have been waiting for less than `hold`, so that the lane must consume no Kafka
  // records.
  bool holds_lane() const { return blocked_ > overdue_; }
  // Called at shutdown. From now on, every message that has waited for `hold` is refused.
  void stop_waiting() { is_ending_ = true; }
  // Whether so many messages are waiting that the lane must also stop running incoming messages.
  bool full() const { return blocked() && waiting_bytes() > outgoing_bytes_max / 2; }

  // Whether many messages wait for a shard of another lane.
  bool others_have_backlog() const;
  // Whether another lane is shutting down, and still waits for replies or acknowledgements.
  bool others_await_replies() const;
  // Returns the messages that this lane has sent to itself since the last call, or null.
  std::unique_ptr<MessageBatch> take_local();
  // Recycles a finished batch of up to 2 MiB, for the messages that this lane sends to itself. Batches for
  // other lanes are sized to their content, because many such batches may be queued.
  void reuse(std::unique_ptr<MessageBatch> message_batch);
  bool has_local() const { return !local_->empty(); }
  // Whether the lane has sent itself so many messages that it must run them before it consumes more Kafka
  // records.
  bool local_is_full() const { return local_->bytes() > outgoing_bytes_max / 2; }

 private:
  struct Destination {
    std::vector<std::unique_ptr<MessageBatch>> earlier;  // full batches that precede `messages`
    std::unique_ptr<MessageBatch> messages;
    std::unique_ptr<MessageBatch> replies;
    std::int64_t blocked_since_ns = 0;  // 0 if the destination is not blocked
    bool is_overdue = false;            // the destination has been blocked for `hold`

    // Moves `messages` to `earlier`, and begins another batch in the same object.
    void begin_batch(std::size_t bytes_expected);
    // Puts all messages into the inbox. Puts none if the inbox refuses the first batch.
    bool put_into(Inbox& inbox);
  };

  std::size_t waiting_bytes() const;
  MessageBatch& batch_for(const Envelope& envelope, std::uint32_t lane);
  std::uint32_t lane_of(const Envelope& envelope) const;
  void post(const Envelope& envelope, std::size_t& waiting);
  void hand_over(std::uint32_t lane);
  void unblock(Destination& destination);

  Options options_;
  std::vector<Destination> destinations_;
  std::unique_ptr<MessageBatch> local_;
  std::vector<EnvelopeBuffer> refused_;
  std::unique_ptr<MessageBatch> spare_;  // an empty batch that can replace `local_`; may be null
  std::size_t blocked_ = 0;              // the number of blocked destinations
  std::size_t overdue_ = 0;              // the number of overdue destinations
  bool is_ending_ = false;
};

}  // namespace shoal::engine
