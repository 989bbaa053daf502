#pragma once
// deliver_letters checks, replays or discards dead letters at their receivers' shards, on whichever members
// those run. host/engine/shard_log/letters.md describes the protocol.

#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "host/engine/messages/message.hpp"
#include "host/engine/turns/catalogue.hpp"
#include "host/features/dead_letters/lane/letter_wire.hpp"

namespace shoal::engine {

struct LetterResult {
  LetterOutcome outcome = LetterOutcome::retry;
  // Whether the receiver's log remembers that the letter is settled. A shard without a log remembers that
  // only until it closes.
  bool is_durable = false;
};

struct LetterDelivery {
  LetterAction action = LetterAction::check;
  // Each receiver's letters run in this order. Copies are allowed.
  std::shared_ptr<const std::vector<Letter>> letters;
  // Letters that have no outcome by then get `retry`.
  std::chrono::steady_clock::time_point deadline;
  // Called only during `deliver_letters`. The error not_found means `unknown_type`, and any other `retry`.
  std::function<Result<Catalogue::Entry>(const std::string& type)> find_type;
  // See LaneGroup::put. [any-thread]
  std::function<bool(const Placement&, Message&)> put;
  // Gets one result for each letter. It is called once, on a lane or on the caller's thread, and must not
  // block.
  std::function<void(std::vector<LetterResult>)> done;
};

// The type whose shard has made the letter. It differs from the receiver's only for a skipped tell.
std::string issuing_type(const Letter& letter);

// No letter overtakes an earlier one of its receiver that gets `retry`, unless the receiver has stashed that
// one. To keep the order, submit such letters again before, or together with, any later ones. [any-thread]
void deliver_letters(LetterDelivery delivery);

}  // namespace shoal::engine
