#pragma once
// KafkaTopics is the non-blocking interface through which the Kafka journal writes and reads partitions.
// Tests substitute an in-memory implementation. Each lane has its own instance, and everything except the
// wake function runs on the lane's thread. [lane]
//
// A retry may write a message (a Kafka record) twice, or behind a later one. A message that is reported as
// failed may still have been written, and so may later messages.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>

#include "journal/ids.hpp"
#include "shoal/base/ids.hpp"
#include "shoal/base/result.hpp"

namespace shoal::journal {

// A handle for a partition, as returned by `open`.
using KafkaPlace = StrongId<struct KafkaPlaceTag, std::uint32_t>;
// Selects one of the producers, each of which has its own connections. They are numbered from 0.
using KafkaProducer = StrongId<struct KafkaProducerTag, std::uint32_t>;
// Identifies a produced message.
using KafkaTicket = StrongId<struct KafkaTicketTag, std::uint64_t>;

// The end offsets of partitions at some moment, that is, the offsets of their next messages.
using KafkaEnds = std::unordered_map<LogShard, Offset>;

// The end offset of a shard's partition is polled for as long as a watch of it exists.
struct WatchedShard {
  std::string type;
  ShardId shard;
};
using KafkaWatch = std::shared_ptr<const WatchedShard>;

struct KafkaWritten {
  KafkaPlace place;
  KafkaTicket ticket;
  std::size_t bytes = 0;
  bool is_acknowledged = false;    // if false, the write failed, but may still have happened
  std::optional<Offset> offset;    // absent if the broker did not report it
  std::string_view reason;         // the reason for a failure; valid during the call
  std::int32_t broker = 0;         // the id of the broker that has acknowledged it
  std::int64_t round_trip_ns = 0;  // from `produce` until now; 0 if it is unknown
  std::int64_t unpolled_ns = 0;    // at most this much of that time was spent waiting for `poll`
};

// Receives the results of the calls to KafkaTopics.
class KafkaEvents {
 public:
  virtual void written(const KafkaWritten& outcome) = 0;
  // Called in offset order. Offsets are consecutive, except where the log's beginning was deleted: an offset
  // without a record, such as a transaction marker, has empty bytes. The bytes are valid during the call.
  virtual void fetched(KafkaPlace place, Offset offset, std::string_view bytes) = 0;
  // The fetch has reached the end of the partition. This is reported each time that the fetch catches up.
  virtual void fetched_all(KafkaPlace place) = 0;
  // The fetch has ended with an error. `message` says why, and what to do.
  virtual void fetch_failed(KafkaPlace place, const std::string& message) = 0;
  // No broker is acknowledging the pending writes. This is repeated until the writes succeed or time out.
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
  // `bookmark` is stored beside the message, unless it is empty.
  virtual bool produce(KafkaProducer producer, KafkaPlace place, KafkaTicket ticket, std::string_view message,
                       std::string_view bookmark) = 0;
  // Fetches from this offset until `stop`. If the offset is absent or out of range, the fetch starts at the
  // partition's beginning. Requires: the partition is not being fetched.
  virtual void fetch(KafkaPlace place, std::optional<Offset> from) = 0;
  // Ends the fetch. `stop`, `hold` and `resume` may be called from the fetch's own events.
  virtual void stop(KafkaPlace place) = 0;
  // Pauses the fetch until `resume`.
  virtual void hold(KafkaPlace place) = 0;
  virtual void resume(KafkaPlace place) = 0;
  // Returns the partition's first offset as of the last response to a fetch, or a negative one if it is
  // unknown.
  virtual Offset start_of(KafkaPlace place) const = 0;
  // Likewise for the offset after the partition's last message.
  virtual Offset end_of(KafkaPlace place) const = 0;
  // Returns the bookmark beside the message that `fetched` is delivering. Valid only during that call.
  virtual std::string_view fetched_bookmark() const = 0;
  // Asynchronously deletes the messages before the offset. A failure is logged and retried.
  virtual void delete_before(KafkaPlace place, Offset offset) = 0;
  // Returns false while a deletion is pending, or the error of its last attempt.
  virtual Result<bool> has_deleted(KafkaPlace) const { return true; }

  // Delivers all pending events. Returns false if there were none.
  virtual bool poll(KafkaEvents& events) = 0;
};

}  // namespace shoal::journal
