#pragma once
// DeadLetterRecord: what goes to a dead-letter topic: a source's record as it came, a reliable tell, or the
// continuation of a failed `on_reply`. Headers say where it came from and why it failed. Its timestamp is the
// present, or an old record's would expire at once.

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

// Where the record's dead letter goes; none where it is only counted. So is a dead letter that a pattern has
// found: hosts that find each other's would send it for ever.
std::optional<OutputIndex> output_of_letter(const PartitionPlan& plan, const shoal_record& record);

class DeadLetterRecord {
 public:
  struct Cause {
    std::string_view origin;  // of a record: its source's; of a tell: the sender's type
    const modules::EntityType& type;
    DeadLetterReason reason;
    std::string_view error;
    std::string_view message{};  // of a tell: its name, which `type` may lack
  };

  // The arguments outlive the record.
  DeadLetterRecord(const shoal_record& record, const Cause& cause);
  DeadLetterRecord(const Envelope& tell, const Cause& cause);
  DeadLetterRecord(const AskReply& reply, const Cause& cause);
  DeadLetterRecord(const DeadLetterRecord&) = delete;
  DeadLetterRecord& operator=(const DeadLetterRecord&) = delete;

  // Takes the place of one with this name that the record has: it may be a dead letter itself. Both outlive
  // the letter.
  void add_header(std::string_view name, std::string_view value);
  // For a letter that no record of a log can hold. A header says so.
  void drop_value();
  // Valid until it is changed.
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

// What `shoal dead-letters` shows of a letter that a shard has kept in its log.
DeadLetterEntry entry_of(const kafka::RecordCopy& letter);

}  // namespace shoal::lanes
