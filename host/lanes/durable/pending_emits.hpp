#pragma once
// PendingEmits: the emits in a shard's log that Kafka has not acknowledged: those in flight, those found
// during recovery, and those that were rejected.
//
// Owned by the shard's journal and used only on its lane. The emits of one log record share a ticket, which
// comes back in the tags of their delivery reports.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "host/kafka/record_sender.hpp"
#include "host/lanes/ledgers/offset_ledger.hpp"
#include "host/lanes/ledgers/refused_emits.hpp"
#include "host/lanes/messages/output_tag.hpp"
#include "host/lanes/turns/turn.hpp"
#include "journal/lane_log.hpp"

namespace shoal::lanes {

class PendingEmits {
 public:
  // `outputs` has the names of the lane's outputs. It and `type` outlive this.
  PendingEmits(std::string_view type, ShardId shard, const SinkNames* outputs)
      : type_(type), shard_(shard), outputs_(outputs) {}

  void claimed(const journal::Claimed& outcome);
  // Forgets the emits that were recovered or refused.
  void revoke();

  // The origin routes a delivery report to this shard.
  void set_origin(std::uint64_t origin) { origin_ = origin; }
  std::uint64_t origin() const { return origin_; }
  // JOURNAL/TYPE/SHARD, with which the id of each emit begins.
  std::string_view log_name() const { return log_name_; }
  // The tag for the emits of the next record.
  std::uint64_t next_tag() const { return tag_of_emit(origin_, ledger_.next_ticket().value); }

  // Called when a record with `count` emits has been appended.
  void add(journal::Sequence record, std::uint32_t count) {
    ledger_.add(offset_of(record), count, RecordEnd::done);
  }
  void acknowledged(std::uint64_t ticket_low);
  bool awaits_reports() const { return ledger_.unfinished() > 0; }
  bool awaits_reports_before(journal::Sequence record) const {
    return awaits_reports() && ledger_.committable() < offset_of(record);
  }

  // Returns the last emit that need not be resent after a crash, for a record that is about to be appended.
  const std::optional<journal::EmitId>& note_done() { return noted_ = done(); }
  // Whether the result of the last `note_done` is still current.
  bool is_done_noted() const { return done() == noted_; }

  // Retains a rejected emit, and retries it until Kafka accepts it. Requires: the report has the record.
  void retain_refused(const kafka::DeliveryReport& report);
  // Retains an emit until the shard has a home with its sink, or a dead letter that stays in the log.
  // Requires: its output is `foreign_sink`.
  void retain_foreign(OutboxRecord record);
  const RefusedEmits& refused() const { return refused_; }
  // The newest dead letters for which there is no topic: at most 1,000 and 8 MiB.
  const std::map<journal::EmitId, RetainedEmit>& retained_letters() const { return retained_letters_; }
  // Adds the rejected emits that are due for a retry to `outbox`.
  void send_refused(Outbox& outbox, std::int64_t now_ns);

  // Called during recovery for an emit, for a `note_done`, and at the end of the log.
  void replay(const journal::EmitId& id, const journal::Emit& emit);
  void replay_done(const std::optional<journal::EmitId>& through);
  void recovered();
  // Adds as many recovered emits to `outbox` as fit, and returns false if some are left. Requires: the former
  // owner's lease has expired.
  bool resend(Outbox& outbox);

 private:
  static Offset offset_of(journal::Sequence record) {
    return Offset{static_cast<std::int64_t>(record.value)};
  }
  std::optional<journal::EmitId> done() const;
  void log_refusal(const RefusedEmits::Refused& emit) const;
  void retain_letter(const journal::EmitId& id, RetainedEmit letter);

  std::string_view type_;
  ShardId shard_;
  const SinkNames* outputs_;
  std::string log_name_;
  std::uint64_t origin_ = 0;
  OffsetLedger ledger_{Offset{1}};  // its offsets are sequences of the log
  RefusedEmits::Emits recovered_;   // until they are sent again
  Ticket next_resent_;              // the ticket of the first of them
  RefusedEmits refused_;
  std::map<journal::EmitId, RetainedEmit> retained_letters_;
  std::size_t retained_letter_bytes_ = 0;
  std::optional<journal::EmitId> noted_;
};

}  // namespace shoal::lanes
