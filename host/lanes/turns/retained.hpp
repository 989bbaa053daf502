#pragma once
// Retained holds a copy of a Kafka record, message, reply or ScheduledTurn that cannot be handled yet,
// because the entity stashed it or could not run. A retained record's offset is not committed until the
// entity has handled the record.

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "host/lanes/messages/envelope.hpp"
#include "host/lanes/turns/ask_reply.hpp"
#include "host/lanes/turns/forwarded_record.hpp"
#include "host/lanes/turns/scheduled_turn.hpp"
#include "shoal/abi/entity.h"

namespace shoal::lanes {

class ReplayedLetter;

class Retained {
 public:
  explicit Retained(const Envelope& envelope);
  explicit Retained(const AskReply& reply);
  explicit Retained(ScheduledTurn scheduled);
  // A replayed dead letter is queued as a message, whatever it has been.
  explicit Retained(std::shared_ptr<const ReplayedLetter> letter);
  // `message` is the message type as which the record is delivered. `tag` is the correlation id that links
  // the delivery reports of the handler's Kafka outputs to this consumed record.
  Retained(const shoal_record& record, MessageNumber message, std::uint64_t tag);

  // Returns null unless this object holds a Kafka record.
  const shoal_record* record() const { return record_ ? &record_->abi : nullptr; }
  // Like `record`, but also returns a forwarded record, which is held as a message.
  const shoal_record* any_record() const { return forwarded_ ? &forwarded_->record() : record(); }
  // Requires: this object holds a Kafka record or a message.
  MessageNumber message() const { return record_ ? record_->message : envelope().message(); }
  // Requires: this object holds a Kafka record.
  std::uint64_t tag() const { return record_->tag; }
  // Requires: this object holds a message.
  const Envelope& envelope() const { return envelope_.at(0); }
  bool is_message() const { return !envelope_.empty(); }
  // Returns null unless this object holds a reply.
  const AskReply* reply() const { return reply_ ? &reply_->view : nullptr; }
  // Returns null unless this object holds a ScheduledTurn.
  const ScheduledTurn* scheduled() const { return scheduled_.get(); }
  // Returns null unless this object holds a replayed dead letter.
  const std::shared_ptr<const ReplayedLetter>& letter() const { return letter_; }

  std::size_t bytes() const { return bytes_; }

  // A number that identifies the input in its shard, from when it is first retried or stashed; otherwise 0.
  std::uint64_t stamp() const { return stamp_; }
  void set_stamp(std::uint64_t stamp) { stamp_ = stamp; }
  // Whether an operator has decided that the input becomes a dead letter when its turn comes.
  bool is_skipped() const { return is_skipped_; }
  void skip() { is_skipped_ = true; }

  Retained copy() const;

 private:
  struct Record {
    shoal_record abi{};
    std::string topic;
    std::string key;
    std::string value;
    std::string group;
    std::string entity_id;
    std::string body;
    std::vector<std::string> header_bytes;  // the name and the value of each header
    std::vector<shoal_header> headers;
    MessageNumber message;
    std::uint64_t tag = 0;
  };

  struct OwnedReply {
    AskReply view;
    std::string body;
    std::string payload;
    std::string asker_id;
    std::unique_ptr<Retained> record;
  };

  Retained copy_content() const;
  static shoal_status header_of(const shoal_record* record, std::uint32_t index, shoal_header* header);

  EnvelopeBuffer envelope_;
  std::unique_ptr<ForwardedRecord> forwarded_;  // a view of `envelope_`
  std::unique_ptr<Record> record_;
  std::unique_ptr<OwnedReply> reply_;
  std::unique_ptr<ScheduledTurn> scheduled_;
  std::shared_ptr<const ReplayedLetter> letter_;
  std::size_t bytes_ = 0;
  std::uint64_t stamp_ = 0;
  bool is_skipped_ = false;
};

}  // namespace shoal::lanes
