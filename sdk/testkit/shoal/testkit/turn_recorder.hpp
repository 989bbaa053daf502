#pragma once
// TurnRecorder provides the shoal_turn for one call into a behaviour, and records the effects that it
// requests. It validates all arguments and phases. The Kit applies the effects after the turn succeeds.
//
// Borrowed bytes are freed when the turn ends, so a sanitizer detects dangling views. An effect after the end
// of the turn is reported as Misuse.

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "shoal/abi/entity.h"
#include "shoal/abi/phases.h"
#include "shoal/detail/abi_bytes.hpp"
#include "shoal/testkit/effects.hpp"
#include "shoal/testkit/misuse.hpp"
#include "shoal/testkit/module_under_test.hpp"
#include "shoal/testkit/turn_rows.hpp"

namespace shoal::testkit {

// A scheduled timer or reminder.
struct Schedule {
  std::int64_t due_ms = 0;  // since the Unix epoch
  std::int64_t interval_ms = 0;
  ContinuationData continuation;
  bool is_stored = false;  // it is a timer that outlives its incarnation
};

struct PendingReply {
  std::uint64_t ask_number = 0;
  ReplyData reply;
};

// Effects that are applied when the turn ends. std::nullopt in place of a Schedule cancels it.
struct PendingEffects {
  std::vector<std::pair<std::string, std::optional<Schedule>>> timers;
  std::vector<std::pair<std::string, std::optional<Schedule>>> reminders;
  std::optional<std::uint64_t> receive_timeout_ms;
  std::optional<Timestamp> alarm;
  bool stash = false;
  bool unstash = false;
  std::vector<PendingReply> replies;
  std::optional<std::string> dead_letter;
  bool is_accepted = false;
  bool is_late = false;
};

// The inputs of a turn.
struct TurnStart {
  shoal_phase phase = SHOAL_PHASE_RECEIVE;
  std::string entity_id;
  std::int64_t now_ns = 0;
  std::uint64_t random = 0;
  std::optional<std::string> traceparent;
  std::optional<std::uint64_t> ask_number;
  std::uint32_t shard = 0;
  std::uint32_t shard_count = 1;
  bool is_worker = false;
  std::optional<Timestamp> event_time = {};
  std::optional<std::string> request_id = {};
  std::uint32_t timing = SHOAL_TIMING_NONE;
  std::uint64_t origin = 0;
  Timestamp watermark = {};
};

inline std::int64_t abi_time(std::optional<Timestamp> time) {
  return time ? time->time_since_epoch().count() : -1;
}

// The JSON of replicated entities, by type and id.
using Replicas = std::map<std::string, std::map<std::string, std::string>>;

// The callbacks through which a turn reaches its Kit.
struct TurnEnvironment {
  std::function<bool(std::string_view sink)> has_sink;
  std::function<bool(std::uint64_t ask_number)> is_open_ask;
  std::function<shoal_status(std::uint32_t event_index, std::string_view event)> apply;
  std::function<std::uint64_t()> next_ask_number;
  std::function<void(const std::string& rule)> misused;  // reports an ABI violation, possibly after the turn
  std::function<TurnRows(const std::string& id, std::int64_t watermark_ms)> rows_of;
  const std::vector<std::string>* downstream = nullptr;  // null stands for all types
  const shoal_entity_type* type = nullptr;
  const Replicas* replicas = nullptr;
};

class TurnRecorder {
 public:
  TurnRecorder(TurnStart start, const TurnEnvironment& environment);
  TurnRecorder(const TurnRecorder&) = delete;
  TurnRecorder& operator=(const TurnRecorder&) = delete;

  const shoal_turn* abi() const { return &abi_; }

  // Requires: `record` is valid until the turn ends.
  void set_record(const shoal_record* record) { abi_.record = record; }

  // Returns a copy of the bytes that is freed when the turn ends. std::nullopt becomes null.
  shoal_bytes lend(std::optional<std::string_view> bytes) {
    if (!bytes) return {nullptr, 0};
    auto copy = std::make_unique<std::uint8_t[]>(bytes->size() + 1);  // one more, so empty bytes are not null
    std::copy(bytes->begin(), bytes->end(), copy.get());
    loans_.push_back(std::move(copy));
    return {loans_.back().get(), bytes->size()};
  }

  // Ends the turn. Throws Misuse for an unknown status.
  void end(shoal_status status) {
    ended_ = true;
    loans_.clear();
    decoded_.clear();
    if (abi_.phase == SHOAL_PHASE_RECEIVE && abi_.timing == SHOAL_TIMING_TIMED &&
        abi_.watermark_ms > abi_.event_time_ms && turns_out_late(status)) {
      pending_effects.is_late = true;
      status = SHOAL_STATUS_DEAD_LETTER;
      turn.error = "the input is late: it is behind the watermark, and no open window has taken it";
    }
    if (rows_ && status != SHOAL_STATUS_OK) rows_->undo();
    rows_.reset();
    abi_.record = nullptr;
    require(status <= SHOAL_STATUS_RETRY, "the module returned the unknown status " + std::to_string(status));
    turn.status = Status{status};
  }

  Turn turn;
  PendingEffects pending_effects;

 private:
  friend struct TurnEffects;

  bool turns_out_late(shoal_status status) const {
    const std::vector<std::string>* const downstream = environment_.downstream;
    const auto is_downstream = [downstream](const Message& tell) {
      return downstream == nullptr || std::count(downstream->begin(), downstream->end(), tell.type) > 0;
    };
    if ((environment_.type->flags & SHOAL_ENTITY_TYPE_JUDGES_LATENESS) == 0) return true;
    const bool is_taken = pending_effects.is_accepted || pending_effects.stash ||
                          pending_effects.dead_letter ||
                          std::any_of(turn.tells.begin(), turn.tells.end(), is_downstream) ||
                          (!turn.asks.empty() && (downstream == nullptr || !downstream->empty()));
    return pending_effects.is_late ||
           ((status == SHOAL_STATUS_OK || status == SHOAL_STATUS_FAILED) && !is_taken);
  }

  const TurnEnvironment& environment_;
  shoal_turn abi_{};
  std::optional<std::string> traceparent_;
  std::optional<std::string> request_id_;
  std::uint64_t origin_;
  std::vector<std::unique_ptr<std::uint8_t[]>> loans_;
  std::vector<std::unique_ptr<void, void (*)(void*)>> decoded_;
  std::optional<TurnRows> rows_;  // created by the first use
  bool forwarded_ = false;
  bool ended_ = false;
};

}  // namespace shoal::testkit

#include "shoal/testkit/turn_effects.hpp"
