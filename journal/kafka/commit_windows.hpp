#pragma once
// CommitWindows chooses the producer for each of a lane's commits, and limits the paced commits that a
// producer has in flight to each broker.
//
// A broker serves the requests of a connection one at a time, and each waits for its replication. Whatever
// exceeds the connection's bandwidth-delay product therefore only delays later commits, including urgent
// ones. It is better kept in the host, where it grows into fewer and larger commits.
//
// The window follows the round-trip time, as in FAST TCP (Wei et al., 2006): if a message with n in flight
// took the time t, then n * target / t would take the target time. The target is a little above the time that
// a message takes alone, which is measured again from time to time.
//
// If commits keep waiting for full windows, another producer is added. Paced commits prefer the added ones,
// and urgent commits use the first. A partition changes its producer only when it has nothing in flight.
//
// The class reads no clock. It has an entry for each partition, broker and message in flight. [lane]

#include <cstddef>
#include <cstdint>
#include <map>
#include <unordered_map>
#include <utility>

#include "journal/kafka/kafka_topic.hpp"
#include "journal/lane_log.hpp"

namespace shoal::journal {

class CommitWindows {
 public:
  static constexpr double size_max = 32;
  static constexpr std::uint32_t producers_max = 3;

  // Returns whether the partition may commit now. If so, `producer_of` is the producer that it must use.
  bool admit(KafkaPlace place, CommitPriority priority);
  KafkaProducer producer_of(KafkaPlace place) { return partitions_[place].producer; }
  // Called for each produced message, and for its outcome.
  void sent(KafkaPlace place, KafkaTicket ticket);
  void written(const KafkaWritten& outcome);

 private:
  using Connection = std::pair<KafkaProducer, std::int32_t>;  // the second is the broker's id
  struct Message {
    Connection connection;
    std::uint32_t depth;  // the messages in flight on the connection, including this one
    bool is_paced;
    bool is_probe;  // no other paced message was in flight
  };
  struct Window {
    bool has_paced_capacity() const { return paced < (until_probe == 0 ? 1 : size); }
    void measure(const KafkaWritten& outcome, const Message& message);

    double size = size_max / 2;
    std::int64_t base_ns = 0;  // the round trip of a lone message; 0 until it is known
    std::uint32_t in_flight = 0;
    std::uint32_t paced = 0;
    std::uint32_t until_probe = 64;  // outcomes; at 0 the window drains, as in BBR's ProbeRTT
  };
  struct Partition {
    Connection connection() const { return {producer, leader}; }

    KafkaProducer producer{0};
    std::int32_t leader = -1;  // the broker that has acknowledged its last message
    std::uint32_t in_flight = 0;
    bool is_paced = false;  // its last commit was
  };

  bool admit_paced(Partition& partition);
  void note_congestion();

  std::map<Connection, Window> windows_;
  std::unordered_map<KafkaPlace, Partition> partitions_;
  std::unordered_map<KafkaTicket, Message> messages_;
  std::uint32_t producers_ = 1;
  bool has_refused_ = false;      // full windows have refused a commit since the last outcome
  std::uint32_t congestion_ = 0;  // rises with each outcome that follows a refusal, and otherwise falls
};

}  // namespace shoal::journal
