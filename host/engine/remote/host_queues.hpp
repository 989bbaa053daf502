#pragma once
// HostQueues holds the queues in which one lane sends to other hosts, and the flow-control credits that this
// lane owes to the lanes of those hosts.
//
// Messages are sent while the lane has less than `window_bytes` in flight to that host. A credit from the
// host confirms that its lanes have consumed some of these bytes. The receiver therefore never has to refuse
// a section (one transport message), and a stalled host does not delay the other hosts. Replies and other
// answers need no credit, and may overtake messages. A credit also counts the completed plain tells, which
// are tells that are never retransmitted. If the host is lost, the uncredited tells are in doubt: they may or
// may not have run.
//
// Only the owning lane uses the object. The caller passes the time. Each queue holds up to `queue_bytes_max`
// of messages, or one larger message, and `answers_bytes_max` of answers.

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "host/engine/messages/message_batch.hpp"
#include "host/engine/remote/members.hpp"
#include "host/engine/remote/section_pieces.hpp"
#include "host/engine/remote/wire.hpp"

namespace shoal::engine {

class HostQueues {
 public:
  static constexpr std::size_t window_bytes = 2 * 1024 * 1024;
  static constexpr std::size_t queue_bytes_max = 16 * 1024 * 1024;
  static constexpr std::size_t answers_bytes_max = 128 * 1024 * 1024;

  struct Options {
    const Hosts* hosts = nullptr;
    const Members* members = nullptr;
    LaneIndex lane;
    std::uint32_t lane_count = 1;
    // Called when the transport has accepted an ask.
    std::function<void(HostIndex to, const Envelope& ask)> on_sent;
  };

  explicit HostQueues(Options options);

  // Updates the links from the member list.
  void follow();

  bool has_capacity(HostIndex host, const Envelope& envelope);
  // Queues the envelope. Messages and flushes (the markers that follow a moved shard's last messages) stay in
  // order. All other kinds of envelope stay in order among themselves.
  void add(HostIndex host, const Envelope& envelope);
  // Sends as much as the windows allow. Returns the number of messages sent.
  std::size_t flush(std::int64_t now_ns);
  // Whether anything is queued.
  bool is_busy() const { return !busy_.empty(); }
  // Whether the reachable members have consumed everything that this lane has queued for them.
  bool is_all_taken() const;
  // Whether the host has consumed all messages that were sent to it.
  bool has_taken_sent(HostIndex host) { return queue_of(host).sent_bytes == 0; }
  // Sends the reports to all reachable members at once. They are dropped for a member whose link is full.
  template <class Report>
  void broadcast(std::span<const Report> reports);
  // Whether data is waiting for the transport, which does not signal when it has capacity again.
  bool needs_retry() const;

  // Notes that this lane has consumed `bytes` of messages from the lane `to`, and owes that lane a credit.
  void owe_capacity(const LaneAddress& to, std::uint32_t bytes);
  // Notes that more tells from the lane `to` have completed. A negative count is deducted from the next
  // completions.
  void owe_tells(const LaneAddress& to, std::int64_t tells);
  // Applies a credit received from `host`, which frees that part of the send window.
  void credit(HostIndex host, const Credit& credit);
  // Sends all owed credits with the next sections, however small the credits are.
  void pay_all();
  // Calls `pay_all`, and forgets hosts that have not been members for a long time. Returns the answers that
  // were queued for those hosts.
  EnvelopeBuffer tick(std::int64_t now_ns);

  // Removes the messages and flushes for which `takes` returns true.
  void take_back(HostIndex host, const std::function<bool(Envelope&)>& takes);
  // Returns the number of tells that the host has not credited. Each tell is counted in only one call.
  std::uint64_t take_tells_in_doubt(HostIndex host);
  // Notes that the lane no longer waits for the host to acknowledge a flush.
  void abandon_flush_ack(HostIndex host) { queue_of(host).lacks_flush_ack = true; }
  // Called when the host leaves gracefully. If the host has acknowledged all flushes, its uncredited tells
  // count as completed. Otherwise they may still be reported as in doubt.
  void depart(HostIndex host);
  // Returns the hosts that have not credited all tells sent to them.
  std::vector<HostIndex> hosts_with_tells() const;
  // Removes everything that is queued, when the lane shuts down.
  EnvelopeBuffer take_all();

  std::size_t bytes() const;
  // Among the stalled hosts for which more than `bytes` are queued, finds the host that stalled most
  // recently, and returns the time at which it stalled.
  std::optional<std::int64_t> waits_since_ns(std::size_t bytes) const;

 private:
  // A FIFO queue of envelopes.
  struct Backlog {
    std::size_t bytes() const { return envelopes.bytes() - first; }
    void pop_until(std::size_t at);
    void move_to(EnvelopeBuffer& buffer);

    EnvelopeBuffer envelopes;
    std::size_t first = 0;
  };
  struct Owed {
    bool is_due() const { return bytes > 0 || tells > 0; }

    std::uint32_t bytes = 0;
    std::int64_t tells = 0;
  };
  struct Queue {
    HostIndex host = this_host;
    std::shared_ptr<HostLink> link;  // null if the lane does not know the host yet
    bool is_busy = false;            // this queue is in `busy_`
    bool lacks_flush_ack = false;
    Backlog messages;
    Backlog answers;
    SectionPieces pieces;                // of a section that counts as sent
    std::map<std::uint16_t, Owed> owed;  // keyed by the lane of the other host
    bool pays = false;                   // the owed credits go out with the next section
    std::size_t sent_bytes = 0;          // bytes that were sent and are not credited yet
    std::uint64_t sent_tells = 0;        // tells that were sent and are not credited yet
    std::uint64_t doubted_tells = 0;     // uncredited tells that have already been reported as in doubt
    std::int64_t retry_ns = 0;           // when to try again; 0 if the transport accepted the last section
    std::optional<std::int64_t> waits_since_ns;
    // When `tick` first found that the host is not a member.
    std::optional<std::int64_t> stranger_since_ns;
  };

  Queue& queue_of(HostIndex host);
  void make_busy(Queue& queue);
  bool send_section(Queue& queue, std::int64_t now_ns, std::size_t& sent);
  std::size_t note_sent(Queue& queue, std::size_t answers_end, std::size_t messages_end) const;
  std::size_t write(Backlog& backlog, std::size_t bytes_max);

  Options options_;
  SectionWriter writer_;
  std::vector<std::unique_ptr<Queue>> queues_;  // indexed by host; an entry may be null
  std::vector<Queue*> busy_;
};

}  // namespace shoal::engine
