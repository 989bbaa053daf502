#pragma once
// DeadLetterRecord: a record for a dead-letter topic: an unchanged source record, a reliable tell, or the
// continuation of a failed `on_reply`. Headers state its origin and why it failed. Its timestamp is the
// current time, because with the original one, retention might delete it at once.

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "host/kafka/record_sender.hpp"
#include "host/lanes/messages/envelope.hpp"
#include "host/lanes/messages/outbox.hpp"
#include "host/lanes/telemetry/dead_letter.hpp"
#include "host/lanes/telemetry/dead_letter_log.hpp"
#include "host/lanes/turns/ask_reply.hpp"
#include "host/modules/entity_type.hpp"
#include "shoal/abi/entity.h"

namespace shoal::lanes {

struct PartitionPlan;

// Returns the output for the record's dead letter, or nullopt if it is only counted. That includes dead
// letters consumed through a topic pattern, which hosts would otherwise pass back and forth forever.
std::optional<OutputIndex> output_of_letter(const PartitionPlan& plan, const shoal_record& record);

class DeadLetterRecord {
 public:
  struct Cause {
    std::string_view origin;  // for a record: its source; for a tell: the sender's type
    const modules::EntityType& type;
    DeadLetterReason reason;
    std::string_view error;
    std::string_view message{};  // for a tell: its name, which `type` may lack
  };

  // The arguments outlive the record.
  DeadLetterRecord(const shoal_record& record, const Cause& cause);
  DeadLetterRecord(const Envelope& tell, const Cause& cause);
  DeadLetterRecord(const AskReply& reply, const Cause& cause);
  DeadLetterRecord(const DeadLetterRecord&) = delete;
  DeadLetterRecord& operator=(const DeadLetterRecord&) = delete;

  // Replaces a header of the same name, since the record may itself be a dead letter. Both views outlive
  // this.
  void add_header(std::string_view name, std::string_view value);
  // Drops the value of a letter that is too large for a log record, and adds a header that states this.
  void drop_value();
  // The result is valid until this object changes.
  OutboxRecord to(OutputIndex output, std::uint64_t tag) const;

 private:
  void add_cause(const Cause& cause);
  void add_entity_type(const Cause& cause);

  shoal_bytes key_;
  shoal_bytes value_;
  std::array<std::string, 3> numbers_;  // the texts of numeric headers
  std::string module_;
  std::vector<shoal_header> headers_;
};

// Converts a dead letter from a shard's log into an entry for `shoal dead-letters`.
DeadLetterEntry entry_of(const kafka::RecordCopy& letter);

}  // namespace shoal::lanes
