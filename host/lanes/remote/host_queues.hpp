#pragma once
// HostQueues: one lane's send queues for other hosts, and the flow-control credits that it owes their lanes.
//
// Messages are sent while the lane has less than `window_bytes` in flight to that host. A credit confirms
// that the lanes there have consumed them. The receiver therefore never has to refuse a section, and a
// stalled host does not delay others. Replies and other answers need no credit, and may overtake messages. A
// credit also counts the plain tells that have completed; the others are in doubt if that host is lost.
//
// Owned and used by one lane. Time is an argument. Each queue holds up to `queue_bytes_max` of messages and
// `answers_bytes_max` of answers.

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "host/lanes/messages/message_batch.hpp"
#include "host/lanes/remote/members.hpp"
#include "host/lanes/remote/wire.hpp"

namespace shoal::lanes {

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
    std::function<void(HostIndex to, const Envelope& ask)> on_sent;  // the transport has accepted it
  };

  explicit HostQueues(Options options);

  // Updates the links from the member list.
  void follow();

  bool has_capacity(HostIndex host, const Envelope& envelope);
  // Messages and flushes stay in order, and so do the other kinds among themselves.
  void add(HostIndex host, const Envelope& envelope);
  // Sends as much as the windows allow. Returns the number of messages sent.
  std::size_t flush(std::int64_t now_ns);
  // Whether anything is queued.
  bool is_busy() const { return !busy_.empty(); }
  // Whether the reachable members have consumed everything that this lane had for them.
  bool is_all_taken() const;
  // Whether the host has consumed all messages that were sent to it.
  bool has_taken_sent(HostIndex host) { return queue_of(host).sent_bytes == 0; }
  // Whether data is waiting for the transport, which does not signal when it has capacity again.
  bool needs_retry() const;

  // Notes that this lane has consumed that many bytes of messages.
  void owe_capacity(const LaneAddress& to, std::uint32_t bytes);
  // Notes that more tells have completed. A negative number is deducted from the next completions.
  void owe_tells(const LaneAddress& to, std::int64_t tells);
  void credit(HostIndex host, const Credit& credit);
  // Sends all owed credits with the next sections, however small they are.
  void pay_all();
  // Calls `pay_all`, and forgets hosts that have long been non-members. Returns the answers queued for those.
  EnvelopeBuffer tick(std::int64_t now_ns);

  // Removes the messages and flushes for which `takes` returns true.
  void take_back(HostIndex host, const std::function<bool(Envelope&)>& takes);
  // Returns the number of tells without a credit. Each is counted only once.
  std::uint64_t take_tells_in_doubt(HostIndex host);
  // Notes that the lane no longer waits for a flush ack from the host.
  void abandon_flush_ack(HostIndex host) { queue_of(host).lacks_flush_ack = true; }
  // Called when the host leaves. Unless a flush ack is missing, its acks cover the tells without a credit.
  void depart(HostIndex host);
  // The hosts that have tells without a credit.
  std::vector<HostIndex> hosts_with_tells() const;
  // Removes everything that is queued, when the lane shuts down.
  EnvelopeBuffer take_all();

  std::size_t bytes() const;
  // Among the stalled hosts with more than `bytes` queued, returns the latest time at which one stalled.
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
    std::shared_ptr<HostLink> link;  // null: the lane does not know that host yet
    bool is_busy = false;            // it is in `busy_`
    bool lacks_flush_ack = false;
    Backlog messages;
    Backlog answers;
    std::map<std::uint16_t, Owed> owed;  // by lane of that host
    bool pays = false;                   // credits go out with the next section
    std::size_t sent_bytes = 0;          // sent, and not yet credited
    std::uint64_t sent_tells = 0;        // likewise
    std::uint64_t doubted_tells = 0;     // likewise, and already counted as in doubt
    std::int64_t retry_ns = 0;           // 0: the transport accepted the last section
    std::optional<std::int64_t> waits_since_ns;
    std::optional<std::int64_t> stranger_since_ns;
  };

  Queue& queue_of(HostIndex host);
  void make_busy(Queue& queue);
  bool send_section(Queue& queue, std::int64_t now_ns, std::size_t& sent);
  std::size_t note_sent(Queue& queue, std::size_t answers_end, std::size_t messages_end) const;
  std::size_t write(Backlog& backlog, std::size_t bytes_max);

  Options options_;
  SectionWriter writer_;
  std::vector<std::unique_ptr<Queue>> queues_;  // by host; null: none
  std::vector<Queue*> busy_;
};

}  // namespace shoal::lanes
