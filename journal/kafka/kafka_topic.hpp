#pragma once
// KafkaTopics: the non-blocking interface through which the Kafka log writes and reads partitions. Tests
// substitute an in-memory implementation. One per lane; everything is [lane], except the wake function.
//
// The messages of a partition are never reordered. A message that is reported as failed may still have been
// written, and so may later ones.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>

#include "journal/ids.hpp"
#include "shoal/base/ids.hpp"

namespace shoal::journal {

// A partition that was opened.
using KafkaPlace = StrongId<struct KafkaPlaceTag, std::uint32_t>;
// Identifies a produced message.
using KafkaTicket = StrongId<struct KafkaTicketTag, std::uint64_t>;

// The end offsets of partitions at some moment, that is, the offsets of their next messages.
using KafkaEnds = std::unordered_map<LogShard, Offset>;

struct KafkaWritten {
  KafkaPlace place;
  KafkaTicket ticket;
  std::size_t bytes = 0;
  bool is_acknowledged = false;  // false: it failed, but may still have been written
  std::optional<Offset> offset;  // absent: the broker deduplicated it
  std::string_view reason;       // of a failure; valid during the call
};

// KafkaEvents: receives the results of the calls to KafkaTopics.
class KafkaEvents {
 public:
  virtual void written(const KafkaWritten& outcome) = 0;
  // Called in offset order. Offsets are consecutive, except where the log's beginning was deleted: an offset
  // without a record, such as a transaction marker, has empty bytes. The bytes are valid during the call.
  virtual void fetched(KafkaPlace place, Offset offset, std::string_view bytes) = 0;
  // The fetch has reached the end of the partition. This is reported each time it catches up.
  virtual void fetched_all(KafkaPlace place) = 0;
  // The fetch has ended; the message says why and what to do.
  virtual void fetch_failed(KafkaPlace place, const std::string& message) = 0;
  // No broker is acknowledging the pending messages. This is repeated until they succeed or time out.
  virtual void broker_away(const std::string& message) = 0;

 protected:
  ~KafkaEvents() = default;
};

class KafkaTopics {
 public:
  virtual ~KafkaTopics() = default;

  // Opens a shard's partition in its type's topic. Opening it again returns the same place.
  virtual KafkaPlace open(const std::string& type, ShardId shard) = 0;
  // Copies the message, and later calls `written` once. Returns false and does nothing if the queue is full.
  virtual bool produce(KafkaPlace place, KafkaTicket ticket, std::string_view message) = 0;
  // Fetches from this offset until `stop`. If the offset is absent or out of range, it starts at the log's
  // beginning. Requires: the place is not being fetched.
  virtual void fetch(KafkaPlace place, std::optional<Offset> from) = 0;
  // Ends the fetch. This and the next two functions may be called from the fetch's own events.
  virtual void stop(KafkaPlace place) = 0;
  // Pauses the fetch until `go_on`.
  virtual void hold(KafkaPlace place) = 0;
  virtual void go_on(KafkaPlace place) = 0;
  // Asynchronously deletes the messages before the offset. A failure is logged, and the next call deletes
  // them too.
  virtual void delete_before(KafkaPlace place, Offset offset) = 0;

  // Delivers all pending events. Returns false if there were none.
  virtual bool poll(KafkaEvents& events) = 0;
};

}  // namespace shoal::journal
