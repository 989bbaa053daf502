#pragma once
// DeadLetters reports the Kafka records, messages and turns that have failed on one lane. A turn is one run
// of an entity's code, such as the handling of one message. Each failure is counted, the newest failures are
// stored for operators, and the first few in each tick (100 ms) are logged. Payloads are never included.
//
// The class does no I/O except logging. Only the owning lane uses the object. [lane]

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "host/engine/counters/counters.hpp"
#include "host/engine/counters/dead_letter_log.hpp"
#include "host/engine/counters/log_bound.hpp"
#include "host/engine/messages/envelope.hpp"
#include "host/engine/messages/lane_clock.hpp"
#include "host/engine/turns/entity_watches.hpp"
#include "host/engine/turns/input.hpp"
#include "shoal/abi/entity.h"

namespace shoal::engine {

// Returns the reason, followed by the detail if there is one.
std::string text_of(DeadLetterReason reason, std::string_view detail);

// Returns advice for a Kafka record whose value could not be decoded, if the value starts with a schema
// registry's five-byte prefix. Returns nullopt for any other value.
std::optional<std::string_view> framing_error(shoal_bytes value);

class DeadLetters {
 public:
  struct Options {
    LaneIndex lane;
    LaneClock clock;
    DeadLetterLog* log = nullptr;  // may be null
    // Returns the entity that sent a message, if known. The function itself may be left empty.
    std::function<std::optional<DeadLetterEntry::Sender>(const Envelope& message)> sender_of;
    // Returns this lane's counters of a type, or null if it has none. This function may be left empty too.
    std::function<TypeCounters*(std::string_view type)> counters_of{};
    EntityWatches* watches = nullptr;  // may be null
  };
  struct Failure {
    // The names of the intended entity type and message. A name is empty if it is unknown.
    std::string_view type;
    std::string_view message{};
    DeadLetterReason reason;
    std::string_view detail{};
    std::string_view source{};  // the name of a Kafka record's source
    bool has_format = false;    // whether that source converts its values
  };

  // `counters` must outlive this object.
  DeadLetters(Options options, LaneCounters& counters) : options_(std::move(options)), counters_(counters) {}

  // Adds an input whose turn has failed, or could not run. An alarm is retried, so it does not count among
  // the type's rejected inputs.
  void add(const Input& input, const Failure& failure);
  // Adds a reply whose ask has already ended.
  void add_late_reply(const Envelope& reply);
  // Adds a single dead letter for `tells` tells that may have been lost together with the receiving host.
  // `how` describes the loss.
  void add_in_doubt(std::uint64_t tells, std::string_view how);
  // Adds an emit, an ask or a tell of `type` that an operator has skipped.
  void add_skipped(std::string_view type, DeadLetterEntry entry);
  // Stores, for operators, a dead letter that was recovered from a shard's log. It is not counted again.
  void show(DeadLetterEntry entry) const;
  // Logs how many log lines were suppressed since the last call.
  void tick();

 private:
  DeadLetterEntry entry_for(const Input& input, const Failure& failure) const;
  void show_to_watch(const Input& input, const Failure& failure) const;
  void count_message(DeadLetterReason reason);
  void count_for_type(std::string_view type, DeadLetterReason reason) const;
  // Whether the next dead letter is stored. Between two ticks, only as many entries are stored as the lane's
  // ring buffer can hold.
  bool stores_next();
  void keep(DeadLetterEntry entry, DeadLetterReason reason, std::string_view detail) const;

  Options options_;
  LaneCounters& counters_;
  LogBound lines_;
  std::size_t stored_since_tick_ = 0;
};

}  // namespace shoal::engine
