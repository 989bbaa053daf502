#pragma once
// MessageRouter: brings a lane's mail to the lanes it is for. Asks become outstanding here, messages are
// packed into one parcel a lane, and each parcel is one place in the other lane's inbox.
//
// Owned and used by one lane. Messages and replies travel in parcels of their own: replies always find room,
// since what they answer was bounded, and with them acknowledgements, of which a batch has one for each
// sender. A parcel of messages whose lane has no room waits here, and so does what comes for that lane later,
// so that the order of one sender is kept. For `hold` the whole lane takes no records. If by then it is
// `full`, the waiting messages are refused, which breaks a cycle of lanes that wait for one another. What
// waits for all lanes is bounded by `outgoing_bytes_max`, and so is what this lane has sent to itself; beyond
// that a message is refused at once. Messages that wait fill parcels of an inbox's size, which leave
// together. Their lane so frees each parcel when it has run, and has no room for more until it has come to
// the last ones.

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <utility>
#include <vector>

#include "host/lanes/messages/inbox.hpp"
#include "host/lanes/messages/lane_clock.hpp"
#include "host/lanes/messages/message_batch.hpp"
#include "host/lanes/messages/outgoing_messages.hpp"
#include "host/lanes/send/ask_table.hpp"
#include "host/lanes/turns/catalogue.hpp"

namespace shoal::lanes {

class RemoteRouter;

class MessageRouter {
 public:
  struct Options {
    std::uint32_t lane = 0;
    std::vector<Inbox*> inboxes;           // of all lanes, by number; that of this lane is not used
    const Catalogue* catalogue = nullptr;  // of the lane: it says which lane has a shard
    std::chrono::nanoseconds hold{0};
    LaneClock clock;                 // only read where a lane has no room
    RemoteRouter* remote = nullptr;  // takes what is not for this host; null: the host runs alone
  };
  // Makes an ask outstanding, and gives it its reply address.
  using OpenAsk = std::function<void(const AskStart&, Envelope& ask)>;

  explicit MessageRouter(Options options);

  // Takes all of the mail, and brings what it can of that and of what waits.
  void deliver(OutgoingMessages& outgoing, const OpenAsk& open_ask);

  // Messages whose lane had no room for too long, once each. Never copied: there may be as many as fit.
  std::vector<EnvelopeBuffer> take_refused() { return std::exchange(refused_, {}); }

  // All that is here: for lanes without room, and for this lane.
  std::size_t bytes() const { return waiting_bytes() + local_->bytes(); }
  // Messages wait for a full lane.
  bool blocked() const { return blocked_ > 0; }
  // Some have waited for less than `hold`: take no more records.
  bool holds_lane() const { return blocked_ > overdue_; }
  // The lane ends: from now on whatever has waited for `hold` is refused.
  void stop_waiting() { is_ending_ = true; }
  // So much waits that no message may run either.
  bool full() const { return blocked() && waiting_bytes() > outgoing_bytes_max / 2; }

  // Another lane drains, and still waits for replies or acknowledgements.
  bool others_await_replies() const;
  // The mail of this lane to itself since the last call; null where there is none.
  std::unique_ptr<MessageBatch> take_local();
  // Gives the memory of a parcel that has run, if it is no more than 64 KiB, to one for this lane. Parcels
  // for others have memory for what they carry: many of them may wait.
  void reuse(std::unique_ptr<MessageBatch> message_batch);
  bool has_local() const { return !local_->empty(); }
  // It has sent itself so much that no more records should run before that has.
  bool local_is_full() const { return local_->bytes() > outgoing_bytes_max / 2; }

 private:
  struct Destination {
    std::vector<std::unique_ptr<MessageBatch>> earlier;  // full parcels that wait before `messages`
    std::unique_ptr<MessageBatch> messages;
    std::unique_ptr<MessageBatch> replies;
    std::int64_t blocked_since_ns = 0;  // 0: it is not
    bool is_overdue = false;            // it has been blocked for `hold`

    // Moves `messages` to `earlier`, and begins another parcel in the same object.
    void begin_batch(std::size_t bytes_expected);
    // Gives the inbox all messages, or none if it has no room for the first parcel.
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
  std::unique_ptr<MessageBatch> spare_;  // empty, for this lane; may be null
  std::size_t blocked_ = 0;              // destinations
  std::size_t overdue_ = 0;              // of those
  bool is_ending_ = false;
};

}  // namespace shoal::lanes
