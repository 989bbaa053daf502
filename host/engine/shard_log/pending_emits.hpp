#pragma once
// PendingEmits tracks the emits (records for Kafka output topics) that are in a shard's log but that Kafka
// has not acknowledged. Such an emit is in flight, was found during recovery, or was rejected by Kafka.
//
// An instance is owned by the shard's journal and used only on the shard's lane. The emits of one log record
// share a number, the ticket. Each emit is sent with a tag that contains the ticket, and the tag comes back
// in the delivery report.

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "host/engine/messages/output_tag.hpp"
#include "host/engine/shard_tables/letter_id.hpp"
#include "host/engine/shard_tables/offset_ledger.hpp"
#include "host/engine/shard_tables/refused_emits.hpp"
#include "host/engine/turns/turn.hpp"
#include "host/kafka/record_sender.hpp"
#include "journal/lane_log.hpp"

namespace shoal::engine {

// Parses an emit's id, and leaves the name of its log in `text`.
std::optional<journal::EmitId> take_emit_id(std::string_view& text);
// Parses the id that the host has added as the record's last header.
std::optional<journal::EmitId> emit_id_of(const kafka::RecordCopy& record);

class PendingEmits {
 public:
  // `outputs` has the names of the lane's output topics. `outputs` and `type` must outlive this object.
  PendingEmits(std::string_view type, ShardId shard, const SinkNames* outputs)
      : type_(type), shard_(shard), outputs_(outputs) {}

  void claimed(const journal::Claimed& outcome);
  // Called when the shard loses its log. Forgets the emits that were recovered or rejected.
  void revoke();

  // The origin is the number in a tag that routes the delivery report to this shard.
  void set_origin(std::uint64_t origin) { origin_ = origin; }
  std::uint64_t origin() const { return origin_; }
  // Returns "JOURNAL/TYPE/SHARD", the prefix of each emit's id.
  std::string_view log_name() const { return log_name_; }
  // The tag for the emits of the next log record.
  std::uint64_t next_tag() const { return tag_of_emit(origin_, ledger_.next_ticket().value); }

  // Called when a log record with `count` emits has been appended.
  void add(journal::Sequence record, std::uint32_t count) {
    ledger_.add(offset_of(record), count, RecordEnd::done);
    newest_ = record;
  }
  // The last log record with emits that was added.
  journal::Sequence newest() const { return newest_; }
  // Returns the log record of an unacknowledged emit. `ticket_low` is the ticket part of the emit's tag.
  journal::Sequence record_of(std::uint64_t ticket_low) const {
    const Offset offset = ledger_.offset(ledger_.ticket_of(ticket_low, emit_ticket_bits));
    return journal::Sequence{static_cast<std::uint64_t>(offset.value)};
  }
  // Called when Kafka has acknowledged one emit. `ticket_low` is the ticket part of the report's tag.
  void acknowledged(std::uint64_t ticket_low);
  bool awaits_reports() const { return ledger_.unfinished() > 0; }
  bool awaits_reports_before(journal::Sequence record) const {
    return awaits_reports() && ledger_.committable() < offset_of(record);
  }

  // Returns an emit id such that this emit and all earlier emits need not be resent after a crash. The caller
  // stores the id in the log record that it is about to append.
  const std::optional<journal::EmitId>& note_done() { return noted_ = done(); }
  // Whether the result of the last `note_done` is still current.
  bool is_done_noted() const { return done() == noted_; }

  // Keeps an emit that Kafka has rejected, and retries the emit until Kafka accepts it.
  // Requires: the report contains the Kafka record.
  void retain_refused(const kafka::DeliveryReport& report);
  // Keeps an emit whose sink the host does not know, until the sink is added again. Also keeps a dead letter
  // that has no topic and therefore stays in the log.
  // Requires: the record's output is `foreign_sink`.
  void retain_foreign(OutboxRecord record);
  const RefusedEmits& refused() const { return refused_; }
  // The dead letters for which there is no topic.
  const std::map<journal::EmitId, RetainedEmit>& retained_letters() const { return retained_letters_; }
  bool are_letters_full() const {
    return retained_letters_.size() >= retained_letters_max ||
           retained_letter_bytes_ >= retained_letter_bytes_max;
  }
  // Replies cannot wait, so their letters may exceed the limit until the shard starts no more work.
  bool are_letters_overfull() const { return retained_letter_bytes_ >= overfull_letter_bytes; }
  // Makes a letter beyond the limit replace the oldest one.
  void drop_oldest_letters() { drops_letters_ = true; }
  // Drops the retained dead letters that the mark covers.
  void drop_letters(const journal::LetterMark& mark);
  // Adds the rejected emits that are due for a retry to `outbox`.
  void send_refused(Outbox& outbox, std::int64_t now_ns);

  // --- Skipping (see ../skipping.md)
  // Replaces a rejected emit with its dead letter, which is not sent until the log record `logged` is
  // committed.
  void replace(const journal::EmitId& id, RetainedEmit letter, journal::Sequence logged);
  void log_committed(journal::Sequence through) {
    if (through >= awaited_) awaited_ = {};
  }
  // See RefusedEmits::hurry.
  void hurry() { refused_.hurry(); }
  // How many more dead letters, of `bytes` in all, a skip may add at once. It may exceed the limit once,
  // unless that would drop letters.
  std::size_t letter_capacity(std::size_t bytes) const;

  // These three functions are called during recovery: for each logged emit, for each logged result of
  // `note_done`, and at the end of the log.
  void replay(const journal::EmitId& id, const journal::Emit& emit);
  void replay_done(const std::optional<journal::EmitId>& through);
  void recovered();
  // Returns the last log record whose emits `replay_done` has dropped since the previous call, or 0.
  journal::Sequence take_replayed_done() { return std::exchange(replayed_done_, {}); }
  // For a replay that passes a checkpoint. At its end, the earlier emits that it has not repeated are done.
  void replay_checkpoint_begin(journal::Sequence begin);
  void replay_checkpoint_end();
  // Adds as many recovered emits to `outbox` as fit, and returns false if some are left. An emit whose
  // sink is unknown is added for `foreign_sink`.
  // Requires: the lease of the log's previous owner has expired.
  bool resend(Outbox& outbox);

 private:
  static constexpr std::size_t retained_letters_max = 1000;
  static constexpr std::size_t retained_letter_bytes_max = 8 * 1024 * 1024;
  static constexpr std::size_t overfull_letter_bytes = 8 * retained_letter_bytes_max;

  static Offset offset_of(journal::Sequence record) {
    return Offset{static_cast<std::int64_t>(record.value)};
  }
  std::optional<journal::EmitId> done() const;
  void log_refusal(const RefusedEmits::Refused& emit) const;
  void retain_letter(const journal::EmitId& id, RetainedEmit letter);
  void drop_letter(journal::EmitId id);

  std::string_view type_;
  ShardId shard_;
  const SinkNames* outputs_;
  std::string log_name_;
  std::uint64_t origin_ = 0;
  OffsetLedger ledger_{Offset{1}};  // here an offset is the sequence number of a log record
  journal::Sequence newest_;
  RefusedEmits::Emits recovered_;  // emits from recovery that have not been resent yet
  Ticket next_resent_;             // the ticket of the first emit in `recovered_`
  RefusedEmits refused_;
  journal::Sequence awaited_;  // the log record of the last replacement, until it is committed
  std::map<journal::EmitId, RetainedEmit> retained_letters_;
  std::map<LetterId, journal::EmitId> retained_by_id_;
  std::size_t retained_letter_bytes_ = 0;
  bool drops_letters_ = false;
  std::optional<journal::EmitId> noted_;
  journal::Sequence replayed_done_;
  journal::Sequence checkpoint_begin_;
  std::set<journal::EmitId> repeated_;  // the emits from before it that have been replayed since
};

}  // namespace shoal::engine
