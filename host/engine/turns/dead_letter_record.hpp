#pragma once
// DeadLetterRecord builds a Kafka record for a dead-letter topic. The content is one of three things: a
// consumed Kafka record (unchanged), a reliable tell, or the continuation data of a failed `on_reply`.
// Headers state where the content came from and why it failed. The timestamp is the current time, because
// with the original timestamp, Kafka's retention might delete the record at once.

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "host/engine/counters/dead_letter.hpp"
#include "host/engine/counters/dead_letter_log.hpp"
#include "host/engine/messages/envelope.hpp"
#include "host/engine/messages/outbox.hpp"
#include "host/engine/turns/letter.hpp"
#include "host/engine/turns/turn.hpp"
#include "host/kafka/record_sender.hpp"
#include "host/modules/entity_type.hpp"
#include "shoal/abi/entity.h"

namespace shoal::engine {

struct PartitionPlan;

// Returns the output topic for the record's dead letter, or nullopt if the dead letter is only counted. The
// latter includes the case that a topic pattern has matched a dead-letter topic, and a dead letter consumed
// from there fails again. Hosts would otherwise pass that record back and forth forever.
std::optional<OutputIndex> output_of_letter(const PartitionPlan& plan, const shoal_record& record);

// Derives an id from the record's position, so that it stays the same if the record is consumed again.
LetterId derive_letter_id(const shoal_record& record, TypeNumber type);

class DeadLetterRecord {
 public:
  struct Cause {
    const modules::EntityType& type;
    DeadLetterReason reason;
    std::string_view error;
    LetterStamp stamp{};
    std::string_view message{};      // the message name of a record or a tell, which `type` may not know
    std::string_view sender_type{};  // that of a tell
    std::string_view secret{};       // signs the letter; empty for none
  };

  // The arguments must outlive this object. The letter of a forwarded record is that of the record itself. So
  // is that of a reply whose ask has kept a record. A replayed letter keeps its earlier headers.
  // Requires: the input is a record, a reliable tell, a reply or a replayed letter.
  DeadLetterRecord(const Input& input, const Cause& cause);
  // For an emit, an ask or a reminder that an operator has skipped. The caller adds the headers that say
  // which.
  DeadLetterRecord(const kafka::RecordCopy& content, const Cause& cause);
  DeadLetterRecord(const DeadLetterRecord&) = delete;
  DeadLetterRecord& operator=(const DeadLetterRecord&) = delete;

  // Adds a header. An existing header of the same name is replaced, because the consumed record may itself be
  // a dead letter. `name` and `value` must outlive this object.
  void add_header(std::string_view name, std::string_view value);
  void add_text(std::string_view name, std::string text);
  void add_number(std::string_view name, std::int64_t number);
  // Drops the value of a dead letter that is too large for a durable shard's log, and adds a header that says
  // so.
  void drop_value();
  // Returns the record to produce to the topic `output`. `tag` is a correlation id that comes back in Kafka's
  // delivery report. The result is valid until this object changes.
  OutboxRecord to(OutputIndex output, std::uint64_t tag);
  kafka::RecordCopy copy();

 private:
  void set_earlier(const Letter& earlier, const Cause& cause);
  void set_record(const shoal_record& record, const Cause& cause);
  void set_tell(const Envelope& tell, const Cause& cause);
  void set_reply(const AskReply& reply, const Cause& cause);
  void sign();
  void add_cause(const Cause& cause);
  void add_entity_type(const Cause& cause);

  std::string_view secret_;
  shoal_bytes key_{};
  shoal_bytes value_{};
  std::deque<std::string> texts_;  // the headers' values that this object has computed
  std::vector<shoal_header> headers_;
};

// Describes why the turn's input has failed. The result is valid until the turn changes.
DeadLetterRecord::Cause cause_of(const Turn& turn, DeadLetterReason reason, const LetterStamp& stamp);

// Converts a dead letter from a shard's log into an entry for `shoal dead-letters`.
DeadLetterEntry entry_of(const kafka::RecordCopy& record);

}  // namespace shoal::engine
