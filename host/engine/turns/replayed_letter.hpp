#pragma once
// A ReplayedLetter presents a dead letter to its entity as the Kafka record, tell or reply that it once was.
// The lane that replays the letter shares it with the entity's queue.

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "host/engine/messages/envelope.hpp"
#include "host/engine/messages/outbox.hpp"
#include "host/engine/turns/ask_reply.hpp"
#include "host/engine/turns/letter.hpp"
#include "host/engine/turns/turn_result.hpp"

namespace shoal::engine {

class ReplayedLetter : public std::enable_shared_from_this<ReplayedLetter> {
 public:
  struct Target {
    TypeNumber type;
    ShardId shard;
    MessageNumber message{};                    // unused for a reply or an emit
    std::uint64_t tag = 0;                      // for the outputs of a shard without a log
    std::optional<OutputIndex> dead_letters{};  // where the letter goes if it fails again
    // Called after each attempt to run the letter from its entity's queue.
    std::function<void(const ReplayedLetter&, const TurnResult&)> settle{};
  };

  // Requires: the letter is an emit, or its entity id is valid.
  ReplayedLetter(Letter read, Target to);
  ReplayedLetter(const ReplayedLetter&) = delete;
  ReplayedLetter& operator=(const ReplayedLetter&) = delete;

  // These three functions return the turn's causes, or null. A reply may come with a record.
  const Envelope* tell() const { return envelope_.empty() ? nullptr : &envelope_.at(0); }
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
  void restore_tell();
  void restore_record();
  void restore_reply();

  std::vector<shoal_header> headers_;  // the original ones
  EnvelopeBuffer envelope_;
  std::optional<shoal_record> record_;
  std::string body_;
  std::optional<AskReply> reply_;
};

}  // namespace shoal::engine
