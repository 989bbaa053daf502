#pragma once
// HostQueues: what one lane has for other hosts, in a queue for each, and the room that it owes their lanes.
//
// Messages leave while the lane has less than `window_bytes` under way to that host; a credit says that the
// lanes there have taken them. So the other host never has to refuse a section, and one that takes nothing
// delays no other. Replies, and all else that answers something, need no room and may overtake messages.
// A credit also says how many plain tells have ended. The others are in doubt when that host is lost.
//
// Owned and used by one lane; time comes in. A queue has `queue_bytes_max` of messages, and
// `answers_bytes_max` of the rest.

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
    std::function<void(HostIndex to, const Envelope& ask)> on_sent;  // the transport has taken it
  };

  explicit HostQueues(Options options);

  // Takes the links of the members.
  void follow();

  bool has_capacity(HostIndex host, const Envelope& envelope);
  // Messages and markers keep their order, and so do all others among themselves.
  void add(HostIndex host, const Envelope& envelope);
  // Sends what may leave. Gives the number of messages.
  std::size_t flush(std::int64_t now_ns);
  // Something waits.
  bool is_busy() const { return !busy_.empty(); }
  // The reachable members have taken all that this lane had for them.
  bool is_all_taken() const;
  // The host has taken all messages that have left for it.
  bool has_taken_sent(HostIndex host) { return queue_of(host).sent_bytes == 0; }
  // Something waits for the transport, which does not say when it has room again.
  bool needs_retry() const;

  // The lane has taken so many bytes of messages.
  void owe_capacity(const LaneAddress& to, std::uint32_t bytes);
  // So many more tells have ended. Below 0: so many are left out of those that end next.
  void owe_tells(const LaneAddress& to, std::int64_t tells);
  void credit(HostIndex host, const Credit& credit);
  // Pays what is owed with the next sections, however little.
  void pay_all();
  // Does that, and forgets hosts that have long been no members. Gives the answers that waited for those.
  EnvelopeBuffer tick(std::int64_t now_ns);

  // Takes the messages and markers out for which `takes` says so.
  void take_back(HostIndex host, const std::function<bool(Envelope&)>& takes);
  // The tells for which no credit has come. Each is counted once.
  std::uint64_t take_tells_in_doubt(HostIndex host);
  // The lane no longer waits for an echo of the host.
  void abandon_flush_ack(HostIndex host) { queue_of(host).lacks_flush_ack = true; }
  // The host leaves. Unless an echo is missing, its echoes have answered for the tells without a credit.
  void depart(HostIndex host);
  // The hosts that have tells without a credit.
  std::vector<HostIndex> hosts_with_tells() const;
  // All that waits, since the lane ends.
  EnvelopeBuffer take_all();

  std::size_t bytes() const;
  // Since when a host has taken nothing for which more than `bytes` wait; of the newest such.
  std::optional<std::int64_t> waits_since_ns(std::size_t bytes) const;

 private:
  // Envelopes that leave from the front.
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
    std::shared_ptr<HostLink> link;  // null: the lane has not heard of that host yet
    bool is_busy = false;            // it stands in `busy_`
    bool lacks_flush_ack = false;
    Backlog messages;
    Backlog answers;
    std::map<std::uint16_t, Owed> owed;  // by lane of that host
    bool pays = false;                   // with the next section
    std::size_t sent_bytes = 0;          // for which no credit has come
    std::uint64_t sent_tells = 0;        // likewise
    std::uint64_t doubted_tells = 0;     // likewise, and counted as in doubt
    std::int64_t retry_ns = 0;           // 0: the transport has taken the last section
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
