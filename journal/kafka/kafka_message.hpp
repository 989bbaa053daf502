#pragma once
// KafkaMessage: one message in a shard's partition. ../KAFKA.md specifies the format. Pure.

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
  foreign = 0,   // never written: a record without the journal's magic bytes, which readers skip
  identity = 1,  // stores the journal id, if partition 0 is still empty
  claim = 2,     // opens an epoch, if its decision may follow the last claim's
  records = 3,   // the records of one commit of one epoch
};

// KafkaHead: the header of a message. Each message of records repeats its claim's fields, so the shard's
// owner and lease remain known after the claim has been deleted.
struct KafkaHead {
  KafkaMessageKind kind = KafkaMessageKind::records;
  JournalId journal{};
  LogShard shard;
  Epoch epoch;  // in a message of records: its claim's epoch
  OwnerId owner;
  Decision decision;
  std::uint64_t attempt = 0;  // distinguishes the claims and identities of one owner
  Sequence first;             // the sequence of the first record
  std::uint32_t count = 0;
  std::uint32_t lease_ms = 0;          // the owner's
  std::uint32_t earlier_lease_ms = 0;  // in a message of records: copied from its claim
  friend bool operator==(const KafkaHead&, const KafkaHead&) = default;
};

// The checkpoint and close records that a message contains.
struct KafkaMarks {
  std::optional<Sequence> begins_checkpoint;  // the last that begins here
  std::optional<Sequence> ends_checkpoint;    // the begin of the last that ends here
  bool closes = false;
  friend bool operator==(const KafkaMarks&, const KafkaMarks&) = default;
};

// Updates the marks with one record of the message.
void note(KafkaMarks& marks, Sequence sequence, const RecordBody& body);

struct KafkaMessage {
  KafkaHead head;
  KafkaMarks marks;
  std::string_view records;  // iterate with take_record
  // The journal's writer (journal/writer.hpp). It is set in identities, claims and messages that begin a
  // checkpoint, so the first remaining message of a partition always has it.
  std::string_view writer;
};

// Writes the head into the first kafka_head_bytes of `message`, appends `writer`, and computes the checksum.
// Requires: those bytes are reserved for the head.
void seal_kafka_message(const KafkaHead& head, std::string_view writer, std::string& message);

// Returns the message's key. It is unique in the partition, so a topic that is compacted by mistake accepts
// and retains every message. Requires: the message is sealed.
std::string_view kafka_key_of(std::string_view message);

// The views point into `bytes`. For a foreign record, only the kind is set. refused: the message is damaged
// or has another format version.
Result<KafkaMessage> decode_kafka_message(std::string_view bytes);

}  // namespace shoal::journal
