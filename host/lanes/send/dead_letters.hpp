#pragma once
// DeadLetters: what a lane makes known of records, messages and turns that came to nothing. Each is counted,
// the newest are kept for people to look at, and the first between two ticks are lines of the log. Nothing
// that a value says is among it.
//
// Pure, but for the log. Owned and used by one lane. [lane]

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "host/lanes/messages/envelope.hpp"
#include "host/lanes/messages/lane_clock.hpp"
#include "host/lanes/telemetry/counters.hpp"
#include "host/lanes/telemetry/dead_letter_log.hpp"
#include "host/lanes/telemetry/log_bound.hpp"
#include "host/lanes/turns/ask_reply.hpp"
#include "shoal/abi/entity.h"

namespace shoal::lanes {

// The reason, and what was said of it, if anything was.
std::string text_of(DeadLetterReason reason, std::string_view detail);

// What is wrong with a value that its codec could not read because it has a schema registry's framing: a
// codec can only say that it finds no value of its own. None: it is something else.
std::optional<std::string_view> framing_error(shoal_bytes value);

class DeadLetters {
 public:
  struct Options {
    LaneIndex lane;
    LaneClock clock;
    DeadLetterLog* log = nullptr;  // null: nobody looks at them
    // The entity that has sent a message; none where nobody knows. May be empty.
    std::function<std::optional<DeadLetterEntry::Sender>(const Envelope& message)> sender_of;
  };
  // Names of what was meant; empty where nobody knows.
  struct Meant {
    std::string_view type;
    std::string_view message;
  };
  struct Origin {
    std::string_view source;
    std::string_view topic;
  };

  // `counters` outlive this.
  DeadLetters(Options options, LaneCounters& counters) : options_(std::move(options)), counters_(counters) {}

  void add_record(const shoal_record& record, const Origin& origin, const Meant& meant,
                  DeadLetterReason reason, std::string_view detail);
  // A tell or an ask.
  void add_message(const Envelope& message, const Meant& meant, DeadLetterReason reason,
                   std::string_view detail);
  // A reply for which nobody waits any more.
  void add_reply(const Envelope& reply);
  // So many tells may have been lost with a home. They are one dead letter, which says `how`.
  void add_in_doubt(std::uint64_t tells, std::string_view how);
  // A turn that no message caused has nobody to tell but the log.
  void add_turn(std::string_view type, DeadLetterReason reason, std::string_view detail);

  // The `on_reply` of the entity has failed, or could not run.
  void add_failed_reply(std::string_view type, const AskReply& reply, DeadLetterReason reason,
                        std::string_view detail);
  // Shows a dead letter that a shard's log has kept. It was counted when it occurred.
  void show(DeadLetterEntry entry) const;
  // Says how many lines the log did not get since the last call.
  void tick();

 private:
  // Of those between two ticks that would push each other out at once only the first are kept.
  bool stores_next();
  void keep(DeadLetterEntry entry, DeadLetterReason reason, std::string_view detail) const;

  Options options_;
  LaneCounters& counters_;
  LogBound lines_;
  std::size_t stored_since_tick_ = 0;
};

}  // namespace shoal::lanes
