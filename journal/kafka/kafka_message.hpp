#pragma once
// A KafkaMessage is the content of one Kafka record in a shard's journal partition. It holds a claim, the
// journal's identity, or several log records. A process becomes the owner of a shard's log by writing a
// claim, which starts a new epoch and fences earlier owners. ../KAFKA.md specifies the format.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "journal/ids.hpp"
#include "journal/record.hpp"
#include "shoal/base/result.hpp"

namespace shoal::journal {

inline constexpr std::size_t kafka_head_bytes = 104;

// These values are stored in topics, so they must never be reused.
enum class KafkaMessageKind : std::uint32_t {
  // This kind is never written. It stands for a Kafka record without the journal's magic bytes, which readers
  // skip.
  foreign = 0,
  identity = 1,  // stores the journal id; written if partition 0 is still empty
  claim = 2,     // opens an epoch, if `may_follow` allows it after the last claim
  records = 3,   // holds the log records of one commit of one epoch
};

// The header of a message. Each message with log records repeats the fields of its epoch's claim, so the
// shard's owner and lease remain known after the claim has been deleted.
struct KafkaHead {
  KafkaMessageKind kind = KafkaMessageKind::records;
  JournalId journal{};
  LogShard shard;
  Epoch epoch;  // in a message with log records, the epoch that the claim opened
  OwnerId owner;
  Decision decision;
  std::uint64_t attempt = 0;  // distinguishes the claim and identity messages of one owner
  Sequence first;             // the sequence number of the first log record
  std::uint32_t count = 0;
  std::uint32_t lease_ms = 0;          // how long the owner may answer reads without writing
  std::uint32_t earlier_lease_ms = 0;  // in a message with log records, copied from the claim
  friend bool operator==(const KafkaHead&, const KafkaHead&) = default;
};

// Summarizes the checkpoint and `closed` records that a message contains.
struct KafkaMarks {
  std::optional<Sequence> begins_checkpoint;  // the start of the last checkpoint that begins here
  std::optional<Sequence> ends_checkpoint;    // the start of the last checkpoint that ends here
  bool closes = false;
  friend bool operator==(const KafkaMarks&, const KafkaMarks&) = default;
};

// Updates the marks with one log record of the message.
void note(KafkaMarks& marks, Sequence sequence, const RecordBody& body);

struct KafkaMessage {
  KafkaHead head;
  KafkaMarks marks;
  std::string_view records;  // the log records; iterate with take_record
  // The name of the writing host and its input topics (see journal/writer.hpp). This is set in identities,
  // claims and messages that begin a checkpoint, so it outlasts each deletion.
  std::string_view writer;
  bool has_light_begin = false;
};

// Writes the header into the first kafka_head_bytes of `message`, appends `writer`, and computes the
// checksum.
// Requires: those bytes are reserved for the header.
void seal_kafka_message(const KafkaHead& head, std::string_view writer, std::string& message);

// Returns the message's Kafka key. The key is unique in the partition, so a topic that is compacted by
// mistake accepts and retains every message. Requires: seal_kafka_message was called.
std::string_view kafka_key_of(std::string_view message);

// The result points into `bytes`. For a foreign Kafka record, only the kind is set. Fails with `refused` if
// the message is damaged or has another format version.
Result<KafkaMessage> decode_kafka_message(std::string_view bytes);

}  // namespace shoal::journal
