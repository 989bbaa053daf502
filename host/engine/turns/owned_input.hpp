#pragma once
// An OwnedInput is a copy of an Input that cannot be handled yet, because the entity stashed it or could not
// run. A Kafka record's offset is not committed until the entity has handled the record.
//
// The copied bytes never change or move, so the Input stays valid if the object is moved, and copies of the
// object share the bytes.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string_view>

#include "host/engine/turns/input.hpp"

namespace shoal::engine {

class OwnedInput {
 public:
  // Requires: the content is not an OwnCall, and a replayed letter is owned by a shared_ptr.
  explicit OwnedInput(const Input& input);
  OwnedInput(std::string_view entity_id, const ScheduledTurn& scheduled)
      : OwnedInput(Input{entity_id, &scheduled}) {}

  const Input& operator*() const { return input_; }
  const Input* operator->() const { return &input_; }

  std::size_t bytes() const { return bytes_; }
  // Whether the limits for queued messages apply. Consumed records and replies have limits of their own.
  bool counts_as_message() const { return input_.message() != nullptr || input_.is_for<ReplayJob>(); }

  std::uint64_t stamp() const { return input_.stamp; }
  void set_stamp(std::uint64_t stamp) { input_.stamp = stamp; }
  // Whether an operator has decided that the input becomes a dead letter when its turn comes.
  bool is_skipped() const { return is_skipped_; }
  void skip() { is_skipped_ = true; }
  // Whether the input was in a batch that has failed, and so needs a batch of its own.
  bool runs_alone() const { return runs_alone_; }
  void isolate() { runs_alone_ = true; }

 private:
  template <class Storage>
  Storage& allocate();
  void copy(const ReplayedLetter& letter);
  void copy(const Envelope& message);
  void copy(const AskReply& reply);
  void copy(const ScheduledTurn& scheduled);
  void copy(const RecordView& view);

  Input input_;
  std::shared_ptr<const void> storage_;
  std::size_t bytes_ = sizeof(OwnedInput);
  bool is_skipped_ = false;
  bool runs_alone_ = false;
};

}  // namespace shoal::engine
