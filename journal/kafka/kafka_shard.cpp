#include "journal/kafka/kafka_shard.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "journal/record_codec.hpp"
#include "journal/writer.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::journal {
namespace {

constexpr const char* claim_is_missing = "its claim was acknowledged but is missing from its topic";
constexpr std::size_t spare_max = 16;
// Each large message has a bookmark, and so has one among this many small ones.
constexpr std::int64_t bookmark_interval = 4;
constexpr std::size_t bookmarked_bytes_min = 4096;

}  // namespace

// --- Claiming -------------------------------------------------------------------------------------

KafkaShard::KafkaShard(KafkaShared& shared, ClaimRequest request, KafkaPlace place, const JournalId& journal,
                       std::optional<KafkaChain> followed)
    : shared_(shared),
      request_(std::move(request)),
      place_(place),
      shard_{type_number(request_.type), request_.shard},
      journal_(journal),
      chain_(followed.value_or(KafkaChain(journal, shard_))),
      followed_(std::move(followed)),
      writer_(shared_.options.writer_of(request_.type)) {
  fetch_on();
}

KafkaShard::~KafkaShard() { end(); }

std::string KafkaShard::named(const std::string& what) const {
  return fmt::format("shard {} of {}: {}", shard_.shard.value, request_.type, what);
}

// Called once the partition has been read to its end, so that the current owner and the claim's contents are
// known.
void KafkaShard::send_claim() {
  if (chain_.is_resumed() && !chain_.is_whole_from(shared_.topics.start_of(place_)))
    return fetch_without_bookmark();
  if (const Result<void> based = chain_.check_base(); !based)
    return refuse(ClaimRefusal::damaged, based.error().message);
  const auto& owner = chain_.owner();
  Decision decision{0, 1};
  if (owner) decision = {owner->decision.coordinator_epoch, owner->decision.number + 1};
  if (request_.decision) decision = *request_.decision;
  claim_.kind = KafkaMessageKind::claim;
  claim_.journal = journal_;
  claim_.shard = shard_;
  claim_.owner = shared_.options.owner;
  claim_.decision = decision;
  claim_.attempt = shared_.options.random();
  claim_.lease_ms = request_.lease_ms;
  if (shared_.options.first_of) claim_.first = shared_.options.first_of(shard_);
  // A stale claim is rejected before it is written, so that it takes no space in the log.
  if (owner && !may_follow(decision, claim_.owner, *owner)) return refuse_void();
  claim_ticket_ = KafkaTicket(shared_.next_ticket++);
  phase_ = Phase::claiming;
  Message message{claim_ticket_, claim_, {}, false, std::nullopt, std::string(kafka_head_bytes, '\0')};
  seal(claim_, {}, message.bytes);
  ready_.push_back(std::move(message));
  send();
}

void KafkaShard::refuse_void() {
  const Claim& owner = *chain_.owner();
  const bool is_stale = request_.decision && *request_.decision < owner.decision;
  refuse(is_stale ? ClaimRefusal::stale_decision : ClaimRefusal::newer_claim,
         is_stale ? fmt::format("epoch {} was claimed with a newer decision", owner.epoch.value)
                  : fmt::format("{} has claimed it in epoch {}", owner_named(), owner.epoch.value),
         owner.decision);
}

void KafkaShard::note_owner(const KafkaMessage& message, KafkaTaken taken) {
  const bool holds = taken == KafkaTaken::claim_holds || taken == KafkaTaken::records_hold;
  if (holds && !message.writer.empty()) owner_host_ = writer_in(message.writer).host;
}

std::string KafkaShard::owner_named() const {
  return owner_host_.empty() ? "another host" : "host " + owner_host_;
}

void KafkaShard::take_for_claim(Offset offset, const KafkaMessage& message) {
  // The chain would start again, and its verdict on the claim might not be final.
  if (phase_ == Phase::claiming && offset > chain_.next_offset().value_or(Offset(0)))
    return refuse(ClaimRefusal::storage, "its log was truncated during the claim");
  const auto taken = chain_.take(offset, message.head, message.marks);
  if (!taken && phase_ == Phase::scanning && chain_.is_resumed()) return fetch_without_bookmark();
  if (!taken) return refuse(ClaimRefusal::damaged, taken.error().message);
  note_owner(message, taken.value());
  if (phase_ != Phase::claiming || message.head.kind != KafkaMessageKind::claim ||
      message.head.attempt != claim_.attempt || message.head.owner != claim_.owner) {
    return miss_claim();
  }
  if (taken.value() == KafkaTaken::claim_void) return refuse_void();
  if (!chain_.is_whole()) {
    return refuse(ClaimRefusal::damaged,
                  "its topic begins with an incomplete checkpoint: earlier messages were deleted externally; "
                  "restore the topic");
  }
  if (const Offset known_end = shared_.known_ends[shard_]; offset < known_end) {
    return refuse(ClaimRefusal::damaged,
                  fmt::format("its claim is at offset {} of its topic, which this host has already read up "
                              "to {}: the topic was recreated or has lost acknowledged writes: {}",
                              offset.value, known_end.value, ways_out_of_loss(request_.type)));
  }
  if (LogMemory* memory = shared_.options.memory) {
    auto extent = memory->admit(request_.type, request_.shard, journal_, Sequence(chain_.next().value - 1));
    if (!extent) return refuse(ClaimRefusal::damaged, extent.error().message);
    extent_ = std::move(extent).value();
  }
  own();
}

// The read that follows the claim fetches the log anyway, so a long one is not scanned too. A claim tries
// that only once.
void KafkaShard::count_scanned(std::size_t bytes) {
  if (phase_ != Phase::scanning || chain_.is_resumed() || !chain_.next_offset()) return;
  if (request_.oldest_needed == Epoch{} || scanned_bytes_ >= shared_.options.scanned_bytes_max) return;
  scanned_bytes_ += bytes;
  if (scanned_bytes_ < shared_.options.scanned_bytes_max) return;
  const Offset tail(shared_.topics.end_of(place_).value - bookmark_interval);
  if (tail.value <= chain_.next_offset()->value + bookmark_interval) return;
  seeks_bookmark_ = true;
  shared_.topics.stop(place_);
  shared_.topics.fetch(place_, tail);
}

// A bookmark describes only committed messages, so it holds even if the message beside it is void.
void KafkaShard::take_for_skip() {
  unverified_ = KafkaChain::resume(journal_, shard_, shared_.topics.fetched_bookmark());
  // In a copy with other offsets, a repetition of a claim could pass for the anchor.
  if (unverified_ && epoch_at(unverified_->anchor()) == unverified_->owner()->epoch) unverified_.reset();
  if (!unverified_) return;
  if (unverified_->owner()->epoch > request_.oldest_needed) return fetch_without_bookmark();
  seeks_bookmark_ = false;
  shared_.topics.stop(place_);
  shared_.topics.fetch(place_, unverified_->anchor());
}

void KafkaShard::claim_written(const KafkaWritten& outcome) {
  if (!outcome.is_acknowledged) {
    return refuse(ClaimRefusal::storage, fmt::format("its claim was not written: {}", outcome.reason));
  }
  claim_offset_ = outcome.offset;
  if (outcome.offset) return miss_claim();
  // The claim was written at an unknown offset, so a new fetch to the end of the partition must include it.
  is_last_check_ = true;
  end_fetch();
  fetch_on();
}

// The claim is recognized by its contents. It is missing if the fetch has passed its acknowledged offset
// without finding it.
void KafkaShard::miss_claim() {
  if (phase_ != Phase::claiming || !claim_offset_ || !chain_.next_offset()) return;
  if (*chain_.next_offset() > *claim_offset_) refuse(ClaimRefusal::storage, claim_is_missing);
}

void KafkaShard::own() {
  phase_ = Phase::owned;
  epoch_ = chain_.owner()->epoch;
  next_ = chain_.next();
  submitted_ = committed_ = Sequence(next_.value - 1);
  in_flight_.clear();  // the claim, if it was fetched before its acknowledgement
  const Offset start = chain_.is_resumed() ? shared_.topics.start_of(place_) : *chain_.first_offset();
  end_fetch();
  const LogMemory* memory = shared_.options.memory;
  shared_.outcomes.emplace_back(Claimed{shard_, epoch_, claim_.decision, next_,
                                        chain_.owner()->earlier_lease_ms, chain_.epochs(), journal_,
                                        memory == nullptr ? 0 : memory->loss_accepted_ms(request_.type)});
  if (chain_.checkpoint() && chain_.checkpoint()->offset > start && !chain_.false_base())
    deletable_ = Deletable{chain_.checkpoint()->offset, committed_};
  delete_what_may_go();
  const bool was_in_cluster = claim_.decision.coordinator_epoch > 0;
  if (was_in_cluster) watch_ = shared_.options.watch({request_.type, request_.shard});
  // A cluster member may take the shard back at once, and each of its fetches would wait 100 ms if the start
  // of the log had been deleted.
  skips_deletion_ = was_in_cluster && !request_.decision;
  fetch_on();
}

void KafkaShard::refuse(ClaimRefusal reason, const std::string& what, std::optional<Decision> standing) {
  shared_.outcomes.emplace_back(ClaimRefused{request_.type, request_.shard, reason, named(what), standing});
  end();
}

// --- Appending ------------------------------------------------------------------------------------

Sequence KafkaShard::append(const RecordBody& body) {
  const Sequence sequence = next_;
  next_ = Sequence(next_.value + 1);
  if (phase_ != Phase::owned) return sequence;
  const std::size_t bytes = encoded_bytes(body);
  const bool is_full = filling_.size() + bytes > kafka_head_bytes + shared_.options.record_bytes_max;
  // Kafka deletes whole messages, and the records before a checkpoint may be those of an erased entity.
  if (filling_count_ > 0 && (is_full || std::holds_alternative<CheckpointBegin>(body))) finish_message();
  if (filling_count_ == 0 && filling_.capacity() < kafka_head_bytes && !shared_.spare.empty()) {
    filling_ = std::move(shared_.spare.back());
    shared_.spare.pop_back();
  }
  if (filling_count_ == 0) filling_.assign(kafka_head_bytes, '\0');
  const std::size_t at = filling_.size();
  filling_.resize(at + bytes);
  encode({shard_, epoch_, sequence, kind_of(body)}, body, filling_.data() + at);
  note(filling_marks_, sequence, body);
  ++filling_count_;
  shared_.bytes_waiting += bytes;
  return sequence;
}

// The current message holds the records before `next_`, or before the record that did not fit.
void KafkaShard::finish_message() {
  KafkaHead head = claim_;
  head.kind = KafkaMessageKind::records;
  head.epoch = epoch_;
  head.earlier_lease_ms = chain_.owner()->earlier_lease_ms;
  head.first = header_of(std::string_view(filling_).substr(kafka_head_bytes))->sequence;
  head.count = filling_count_;
  seal(head, filling_marks_, filling_);
  ready_.push_back({KafkaTicket(shared_.next_ticket++), head, filling_marks_, false, std::nullopt,
                    std::exchange(filling_, {})});
  filling_count_ = 0;
  filling_marks_ = {};
}

void KafkaShard::seal(const KafkaHead& head, const KafkaMarks& marks, std::string& bytes) {
  const bool names_writer = head.kind == KafkaMessageKind::claim || marks.begins_checkpoint.has_value();
  const std::string_view writer = names_writer ? std::string_view(writer_) : std::string_view();
  seal_kafka_message(head, writer, bytes);
  shared_.bytes_waiting += writer.size();
}

void KafkaShard::submit() {
  if (phase_ != Phase::owned) return;
  if (filling_count_ > 0) finish_message();
  submitted_ = Sequence(next_.value - 1);
  send();
}

void KafkaShard::send() {
  while (!ready_.empty()) {
    // Readers rely on an epoch not beginning with a gap (KafkaChain::disproves_base).
    if (!in_flight_.empty() && committed_ < chain_.epochs().back().first) return;
    Message& message = ready_.front();
    // A read ends at `submitted_`, so a later checkpoint must not be committed yet.
    if (phase_ == Phase::owned && message.head.first > submitted_) return;
    const bool has_bookmark =
        phase_ == Phase::owned && (message.bytes.size() >= bookmarked_bytes_min ||
                                   chain_.next_offset()->value % bookmark_interval == 0);
    if (!shared_.topics.produce(shared_.windows.producer_of(place_), place_, message.ticket, message.bytes,
                                has_bookmark ? chain_.bookmark() : "")) {
      shared_.is_blocked = true;
      return;
    }
    shared_.windows.sent(place_, message.ticket);
    if (fetching_ == Fetching::peek) end_fetch();  // the acknowledgement replaces it
    const bool is_small = message.bytes.capacity() * shared_.spare.size() <= shared_.options.append_bytes_max;
    if (is_small && shared_.spare.size() < spare_max) shared_.spare.push_back(std::move(message.bytes));
    std::string().swap(message.bytes);  // an assignment would keep the buffer
    in_flight_.push_back(std::move(message));
    ready_.pop_front();
  }
}

void KafkaShard::written(const KafkaWritten& outcome) {
  const auto at = std::find_if(in_flight_.begin(), in_flight_.end(),
                               [&](const Message& message) { return message.ticket == outcome.ticket; });
  if (at == in_flight_.end()) return;  // from an ended epoch, or already fetched
  if (outcome.ticket == claim_ticket_) {
    in_flight_.erase(at);
    return claim_written(outcome);
  }
  if (!outcome.is_acknowledged) {
    return fail(LogFailure::storage, fmt::format("an append was not written: {}", outcome.reason));
  }
  at->is_acknowledged = true;
  at->offset = outcome.offset;
  settle();
  fetch_on();  // a read may have been waiting for this write
}

// Commits acknowledged messages in order, as long as their validity is certain.
void KafkaShard::settle() {
  while (!in_flight_.empty() && in_flight_.front().is_acknowledged && !wants_read_back_) {
    const Message& front = in_flight_.front();
    if (judge(Offset(chain_.next_offset()->value - 1), front.offset) == OffsetVerdict::read_back) {
      wants_read_back_ = true;
      return fetch_on();
    }
    const auto taken = chain_.take(*front.offset, front.head, front.marks);
    SHOAL_ASSERT(taken.has_value() && taken.value() == KafkaTaken::records_hold);
    commit_front();
  }
}

void KafkaShard::commit_front() {
  const Message front = std::move(in_flight_.front());
  in_flight_.pop_front();
  committed_ = Sequence(front.head.first.value + front.head.count - 1);
  if (extent_) extent_->store(committed_.value, std::memory_order_relaxed);
  auto* const last = shared_.outcomes.empty() ? nullptr : std::get_if<Committed>(&shared_.outcomes.back());
  if (last != nullptr && last->shard == shard_ && last->epoch == epoch_) {
    last->through = committed_;
  } else {
    shared_.outcomes.emplace_back(Committed{shard_, epoch_, committed_});
  }
  if (front.marks.ends_checkpoint && chain_.checkpoint() &&
      chain_.checkpoint()->begin == *front.marks.ends_checkpoint && !std::exchange(skips_deletion_, false)) {
    deletable_ = Deletable{chain_.checkpoint()->offset, committed_};
  }
  make_reads_ready();
  delete_what_may_go();
  if (front.head.first == chain_.epochs().back().first) send();
  if (!front.marks.closes) return;
  shared_.outcomes.emplace_back(KafkaShardClosed{shard_});
  end();
}

// Returns nullopt if the epoch has failed.
std::optional<KafkaTaken> KafkaShard::take_as_owner(Offset offset, const KafkaMessage& message) {
  if (offset > *chain_.next_offset()) {
    fail_deleted(*chain_.next_offset(), message);
    return std::nullopt;
  }
  const auto taken = chain_.take(offset, message.head, message.marks);
  if (!taken || !chain_.owner()) {
    fail(LogFailure::damaged,
         taken ? "its topic was reset and no longer contains its claim" : taken.error().message);
    return std::nullopt;
  }
  if (chain_.false_base() == epoch_) {
    fail(LogFailure::storage, "a retry has written the beginning of a checkpoint twice");
    return std::nullopt;
  }
  note_owner(message, taken.value());
  return taken.value();
}

void KafkaShard::take_for_read_back(Offset offset, const KafkaMessage& message) {
  const auto taken = take_as_owner(offset, message);
  if (!taken) return;
  const KafkaHead& wanted = in_flight_.front().head;
  continue_read_back(taken == KafkaTaken::records_hold && message.head.first == wanted.first &&
                         message.head.attempt == wanted.attempt,
                     false);
}

void KafkaShard::continue_read_back(bool is_found, bool is_at_end) {
  ReadBack found;
  found.is_overtaken = chain_.owner()->epoch != epoch_;
  found.is_found = is_found;
  found.is_at_end = is_at_end;
  found.next = *chain_.next_offset();
  found.acknowledged = in_flight_.front().offset;
  switch (judge(found)) {
    case ReadBackVerdict::read_on:
      return;
    case ReadBackVerdict::overtaken:
      return fail_overtaken(*chain_.owner());
    case ReadBackVerdict::lost:
      return fail(LogFailure::storage, "an append was acknowledged but is missing from its topic");
    case ReadBackVerdict::committed:
      break;
  }
  wants_read_back_ = false;
  end_fetch();
  commit_front();
  settle();
  fetch_on();
}

void KafkaShard::ends_at(Offset end) {
  seen_end_ = end;
  fetch_on();
}

void KafkaShard::take_for_peek(Offset offset, const KafkaMessage& message) {
  if (take_as_owner(offset, message) && chain_.owner()->epoch != epoch_) fail_overtaken(*chain_.owner());
}

// Of all hosts, only a newer owner deletes messages that this one has yet to read. If `found` does not show
// such an owner, the next claim finds out whether the log is damaged.
void KafkaShard::fail_deleted(Offset missing, const KafkaMessage& found) {
  const bool is_newer = found.head.epoch > epoch_ && found.head.owner != shared_.options.owner;
  if (!is_newer)
    return fail(LogFailure::storage, fmt::format("the message at offset {} has been deleted", missing.value));
  owner_host_ = writer_in(found.writer).host;
  fail(LogFailure::newer_claim,
       fmt::format("{} has owned it since epoch {}", owner_named(), found.head.epoch.value));
}

// A delayed claim of this host is not another owner, so the shard may be claimed again.
void KafkaShard::fail_overtaken(const Claim& newer) {
  const bool is_own = newer.owner == shared_.options.owner;
  fail(is_own ? LogFailure::storage : LogFailure::newer_claim,
       is_own ? fmt::format("an earlier claim of this host arrived late, in epoch {}", newer.epoch.value)
              : fmt::format("{} has owned it since epoch {}", owner_named(), newer.epoch.value));
}

void KafkaShard::fail(LogFailure reason, const std::string& what) {
  shared_.outcomes.emplace_back(Failed{shard_, epoch_, reason, named(what)});
  end();
}

// --- Reading --------------------------------------------------------------------------------------

void KafkaShard::read(const ReadFrom& from) {
  if (phase_ != Phase::owned) return;
  reads_.push_back({from.sequence, submitted_, false, Offset(0), from.bookmark});
  make_reads_ready();
  fetch_on();
}

// A read becomes ready once all its records are committed. It starts at the latest checkpoint at that moment,
// before any later one is known.
void KafkaShard::make_reads_ready() {
  for (ReadCommand& command : reads_) {
    if (command.is_ready || command.through > committed_) continue;
    command.is_ready = true;
    if (!chain_.checkpoint()) continue;
    command.first = std::max(command.first, chain_.checkpoint()->begin);
    command.start = chain_.checkpoint()->offset;
  }
}

void KafkaShard::begin_read() {
  const ReadCommand& command = reads_.front();
  reading_.emplace(Reading{KafkaChain(journal_, shard_), command.start, "", 0, 0});
  const std::optional<KafkaChain> followed = std::exchange(followed_, std::nullopt);
  if (followed && followed->next() <= command.first && *followed->next_offset() >= command.start) {
    reading_->chain = *followed;
    reading_->expected = *followed->next_offset();
  }
  std::optional<KafkaChain> resumed = KafkaChain::resume(journal_, shard_, command.bookmark);
  if (resumed && resumed->next() <= command.first && resumed->anchor() >= reading_->expected)
    unverified_ = std::move(resumed);
}

void KafkaShard::take_for_read(Offset offset, const KafkaMessage& message) {
  const ReadCommand& command = reads_.front();
  if (offset != reading_->expected) return fail_deleted(reading_->expected, message);
  reading_->expected = offset_after(offset);
  const auto taken = reading_->chain.take(offset, message.head, message.marks);
  if (!taken) return fail(LogFailure::damaged, taken.error().message);
  if (taken.value() == KafkaTaken::records_hold) {
    std::string_view rest = message.records;
    while (const std::optional<std::string_view> record = take_record(rest)) {
      const Sequence sequence = header_of(*record)->sequence;
      if (sequence < command.first || sequence > command.through) continue;
      reading_->bytes += *record;
      ++reading_->records;
      ++reading_->records_total;
    }
  }
  read_on();
}

void KafkaShard::read_on() {
  const bool is_done = reading_->chain.next() > reads_.front().through;
  if (reading_->bytes.size() >= shared_.options.chunk_bytes || (is_done && reading_->records > 0)) {
    if (shared_.chunks_out >= shared_.options.chunks_out_max) {
      if (is_held_) return;
      is_held_ = true;
      shared_.topics.hold(place_);
      shared_.to_hand_over.push_back(this);
      return;
    }
    ++shared_.chunks_out;
    ReadChunk chunk{shard_, {}, std::exchange(reading_->records, 0), 0};
    shared_.outcomes.emplace_back(KafkaChunkOut{chunk, std::exchange(reading_->bytes, {})});
  }
  if (!is_done) return;
  shared_.outcomes.emplace_back(ReadEnd{shard_, reading_->records_total});
  reading_.reset();
  reads_.pop_front();
  end_fetch();
  delete_what_may_go();
  fetch_on();
}

void KafkaShard::hand_over() {
  is_held_ = false;
  shared_.topics.resume(place_);
  read_on();
}

void KafkaShard::delete_what_may_go() {
  if (!deletable_) return;
  const bool is_held = std::any_of(reads_.begin(), reads_.end(), [this](const ReadCommand& command) {
    return command.through < deletable_->through;
  });
  if (is_held) return;
  if (deletable_->before.value > 0) shared_.topics.delete_before(place_, deletable_->before);
  deletable_.reset();
}

Result<bool> KafkaShard::has_deleted() const {
  SHOAL_TRY(is_deleted, shared_.topics.has_deleted(place_));
  return is_deleted && !deletable_;
}

// --- Fetching -------------------------------------------------------------------------------------

KafkaShard::Fetching KafkaShard::wanted() const {
  if (phase_ == Phase::scanning || phase_ == Phase::claiming) return Fetching::claim;
  if (phase_ != Phase::owned) return Fetching::nothing;
  if (wants_read_back_) return Fetching::read_back;
  if (!reads_.empty() && reads_.front().is_ready) return Fetching::read;
  return in_flight_.empty() && seen_end_ > *chain_.next_offset() ? Fetching::peek : Fetching::nothing;
}

void KafkaShard::fetch_on() {
  // A read-back does not use the queue position of a waiting read, because it is put at the front below.
  if (wants_read_back_ && std::exchange(is_queued_, false)) std::erase(shared_.to_fetch, this);
  if (fetching_ != Fetching::nothing || is_queued_) return;
  // An empty read needs no fetch.
  while (wanted() == Fetching::read && reads_.front().first > reads_.front().through) {
    shared_.outcomes.emplace_back(ReadEnd{shard_, 0});
    reads_.pop_front();
    delete_what_may_go();
  }
  if (wanted() == Fetching::nothing) return;
  if (shared_.fetches < shared_.options.fetches_max) return start_fetch();
  is_queued_ = true;
  // A read-back has priority, because commits are waiting for it.
  const auto place = wants_read_back_ ? shared_.to_fetch.begin() : shared_.to_fetch.end();
  shared_.to_fetch.insert(place, this);
}

void KafkaShard::start_fetch() {
  is_queued_ = false;
  fetching_ = wanted();
  if (fetching_ == Fetching::nothing) return;
  ++shared_.fetches;
  if (fetching_ == Fetching::read) begin_read();
  if (!chain_.next_offset())
    unverified_ = KafkaChain::resume(journal_, shard_, std::exchange(request_.bookmark, {}));
  const auto from =
      fetching_ == Fetching::read ? std::optional<Offset>(reading_->expected) : chain_.next_offset();
  shared_.topics.fetch(place_, unverified_ ? unverified_->anchor() : from);
}

void KafkaShard::take_anchor(Offset offset, const KafkaHead& head) {
  if (!unverified_->is_anchor(offset, head)) return fetch_without_bookmark();
  (reading_ ? reading_->chain : chain_) = *std::exchange(unverified_, std::nullopt);
  if (reading_) reading_->expected = offset_after(offset);
}

void KafkaShard::fetch_without_bookmark() {
  unverified_.reset();
  seeks_bookmark_ = false;
  if (!reading_) chain_ = KafkaChain(journal_, shard_);
  shared_.topics.stop(place_);
  shared_.topics.fetch(place_, reading_ ? std::optional(reading_->expected) : std::nullopt);
}

void KafkaShard::end_fetch() {
  if (fetching_ == Fetching::nothing) return;
  shared_.topics.stop(place_);
  fetching_ = Fetching::nothing;
  is_held_ = false;
  unverified_.reset();
  --shared_.fetches;
}

void KafkaShard::fetched(Offset offset, std::string_view bytes) {
  if (fetching_ == Fetching::nothing) return;
  const auto message = decode_kafka_message(bytes);
  if (!message) {
    return fetch_failed(fmt::format("offset {} of its topic: {}", offset.value, message.error().message));
  }
  if (unverified_) return take_anchor(offset, message.value().head);
  if (seeks_bookmark_) return take_for_skip();
  if (message.value().head.kind == KafkaMessageKind::foreign) report_foreign(offset);
  if (fetching_ == Fetching::claim) {
    take_for_claim(offset, message.value());
    return count_scanned(bytes.size());
  }
  if (fetching_ == Fetching::read_back) return take_for_read_back(offset, message.value());
  if (fetching_ == Fetching::peek) return take_for_peek(offset, message.value());
  take_for_read(offset, message.value());
}

void KafkaShard::report_foreign(Offset offset) const {
  const Offset read_end = std::max(shared_.known_ends[shard_], chain_.next_offset().value_or(Offset(0)));
  if (offset >= read_end) shared_.options.on_foreign(request_.type, request_.shard, offset);
}

void KafkaShard::fetched_all() {
  if (unverified_ || seeks_bookmark_) return fetch_without_bookmark();
  switch (fetching_) {
    case Fetching::nothing:
      return;
    case Fetching::claim:
      if (phase_ == Phase::scanning) return send_claim();
      if (is_last_check_) refuse(ClaimRefusal::storage, claim_is_missing);
      return;
    case Fetching::read_back:
      return continue_read_back(false, true);
    case Fetching::peek:
      end_fetch();
      return ends_at(*chain_.next_offset());
    case Fetching::read:
      return fail(LogFailure::damaged,
                  fmt::format("record {} is missing from its topic", reading_->chain.next().value));
  }
}

void KafkaShard::fetch_failed(const std::string& message) {
  if (phase_ == Phase::owned) return fail(LogFailure::damaged, message);
  if (phase_ != Phase::over) refuse(ClaimRefusal::damaged, message);
}

// The shard produces no further outcomes after this.
void KafkaShard::end() {
  phase_ = Phase::over;
  Offset& known_end = shared_.known_ends[shard_];
  known_end = std::max(known_end, chain_.next_offset().value_or(Offset(0)));
  end_fetch();
  std::erase(shared_.to_fetch, this);
  std::erase(shared_.to_hand_over, this);
  is_queued_ = false;
  if (filling_count_ > 0) shared_.bytes_waiting -= filling_.size() - kafka_head_bytes;
  for (const Message& message : ready_) shared_.bytes_waiting -= message.bytes.size() - kafka_head_bytes;
  filling_count_ = 0;
  ready_.clear();
  in_flight_.clear();
  reads_.clear();
  reading_.reset();
  deletable_.reset();
}

}  // namespace shoal::journal
