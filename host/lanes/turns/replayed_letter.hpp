#pragma once
// A ReplayedLetter presents a dead letter to its entity as the Kafka record, tell or reply that it once was.
// The lane (worker thread) that replays the letter shares it with the entity's queue.

#include <cstdint>
#include <optional>
#include <vector>

#include "host/lanes/messages/envelope.hpp"
#include "host/lanes/messages/outbox.hpp"
#include "host/lanes/turns/ask_reply.hpp"
#include "host/lanes/turns/letter.hpp"

namespace shoal::lanes {

class ReplayedLetter {
 public:
  struct Target {
    TypeNumber type;
    ShardId shard;
    MessageNumber message{};                    // unused for a reply or an emit
    std::uint64_t tag = 0;                      // for the outputs of a shard without a log
    std::optional<OutputIndex> dead_letters{};  // where the letter goes if it fails again
  };

  // Requires: the letter is an emit, or its entity id is valid.
  ReplayedLetter(Letter read, const Target& to);
  ReplayedLetter(const ReplayedLetter&) = delete;
  ReplayedLetter& operator=(const ReplayedLetter&) = delete;

  // A tell from the host, which stands for the letter in its entity's queue. Requires: it is not an emit.
  const Envelope& envelope() const { return envelope_.at(0); }
  // These three functions return the turn's causes, or null. A reply may come with a record.
  const Envelope* tell() const { return letter.kind == LetterKind::tell ? &envelope() : nullptr; }
  const shoal_record* record() const { return record_ ? &*record_ : nullptr; }
  const AskReply* reply() const { return reply_ ? &*reply_ : nullptr; }
  // Gives the record a copy of its converted value, and its time. Requires: there is a record.
  void set_prepared(const shoal_record& prepared);
  // The original record of an emit.
  OutboxRecord emit(OutputIndex output) const;

  const Letter letter;
  const Target target;

 private:
  shoal_bytes bytes_of(std::string_view header) const;
  std::int64_t event_time_ms() const;
  std::string_view traceparent() const;
  void restore_envelope();
  void restore_record();
  void restore_reply();

  std::vector<shoal_header> headers_;  // the original ones
  EnvelopeBuffer envelope_;
  std::optional<shoal_record> record_;
  std::string body_;
  std::optional<AskReply> reply_;
};

}  // namespace shoal::lanes
