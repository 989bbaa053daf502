#include "host/features/dead_letters/lane/letter_run.hpp"

#include <numeric>
#include <set>

#include "host/engine/inputs/lane_sources.hpp"
#include "host/engine/outputs/record_holds.hpp"
#include "host/engine/partitions/record_preparer.hpp"
#include "host/engine/turns/dead_letter_record.hpp"
#include "host/engine/turns/record_time.hpp"

namespace shoal::engine {
namespace {

constexpr std::size_t letter_jobs_bytes_max = 16 * 1024 * 1024;
constexpr std::size_t late_failures_max = 65'536;
// A request that has not advanced for this long is answered, so that other receivers' letters can follow.
constexpr std::int64_t letter_stall_ns = 1'000 * ns_per_ms;
// A replay yields to the same back-pressure as a source, but also runs while the source is paused.
constexpr Blockers replay_limits{Blocker::tell_window_full, Blocker::lane_congested, Blocker::ask_window_full,
                                 Blocker::open_asks_full, Blocker::ordered_asks_full};

// Whether the letter has had no turn, and may get one later.
bool is_postponed(DeadLetterReason reason) {
  return reason == DeadLetterReason::overloaded || reason == DeadLetterReason::no_shard ||
         reason == DeadLetterReason::repeated || reason == DeadLetterReason::unreadable;
}

LetterOutcome check_letter(const Shard& shard, const LetterId& id, LetterAction action) {
  ShardLetters& letters = shard.requests().letters();
  const bool is_known =
      !id.is_logged() || !shard.is_durable() || letters.ledger().has(journal::LetterEvent::issued, id);
  if (letters.is_settled(id) && (is_known || action != LetterAction::confirm)) return LetterOutcome::settled;
  return is_known ? LetterOutcome::pending : LetterOutcome::obsolete;
}

std::optional<LetterOutcome> why_skipped(const Shard& shard, const Letter& letter,
                                         const Placement& placement) {
  if (letter.is_truncated) return LetterOutcome::truncated;
  if (letter.kind == LetterKind::emit) return std::nullopt;
  if (letter.kind == LetterKind::ask || letter.kind == LetterKind::reminder ||
      !is_entity_id(letter.entity, placement))
    return LetterOutcome::no_receiver;
  if (letter.kind != LetterKind::reply && shard.generations().known().find_message(letter.message) == nullptr)
    return LetterOutcome::unknown_message;
  return std::nullopt;
}

void mark_settled(const Shard& shard, const LetterId& id) {
  if (shard.is_durable()) return shard.journal()->settle_letter(id);
  LetterLedger& ledger = shard.requests().letters().ledger();
  if (!ledger.can_settle(id)) ledger.clear();
  ledger.apply(letter_mark(journal::LetterEvent::settled, id));
}

// Returns the rules of the source that reads the letter's topic. A removed source has none.
config::SourceTime time_rules_of(const LaneSources& sources, const ReplayedLetter& letter) {
  if (letter.letter.kind != LetterKind::record) return {};
  const std::string topic(to_view(letter.record()->topic));
  for (const auto& [source, outline] : sources.outlines()) {
    if (outline.type == letter.target.type && outline.partition_counts.contains(topic)) return outline.time;
  }
  return {};
}

// The letter names its entity and its message, so only its value and its time remain to be found.
TurnResult convert_and_run(LaneContext& ctx, const LaneSources& sources, Shard& shard,
                           const std::shared_ptr<ReplayedLetter>& letter) {
  const Input input = Input::of(*letter);
  if (letter->record() == nullptr) return shard.run(ctx.turn, input);
  const auto refuse = [&](DeadLetterReason reason, std::string_view why) {
    shard.begin(ctx.turn, input);
    return ctx.turn.refuse(reason, why);
  };
  const config::SourceTime rules = time_rules_of(sources, *letter);
  RecordPreparer preparer({.format = std::string(letter->letter.header(letter_header::format).value_or("")),
                           .reads_time = rules.kind == config::RecordTime::message},
                          letter->target.message, ctx.options.formats);
  shoal_record record = *letter->record();
  const Prepared prepared = preparer.prepare(record, shard.generations().old_type());
  if (prepared.must_wait) return {DeadLetterReason::overloaded};
  if (!prepared.is_ready()) return refuse(prepared.reason, prepared.why);
  if (rules.is_on() && shard.is_durable()) {
    const std::int64_t watermark_ms = shard.journal()->watermarks().input_ms();
    stamp_record(record, rules);
    if (const auto reason = judge_record(record, rules, watermark_ms); reason != DeadLetterReason::none)
      return refuse(reason, why_no_time);
  }
  letter->set_prepared(record);
  return shard.run(ctx.turn, input);
}

}  // namespace

void LetterRun::add(const Shard& shard, const Envelope& ask) {
  std::optional<LetterRequest> request;
  if (bytes_ < letter_jobs_bytes_max && ask.reply_to().is_set())
    request = decode_letter_request(to_view(ask.body()));
  if (!request) {
    return outflow_.messages().refuse(ask, DeadLetterReason::overloaded,
                                      "the lane cannot accept these dead letters now");
  }
  const std::int64_t now_ns = ctx_.turn.steady_now_ns();
  const std::size_t count = request->letters.size();
  // The other half of the time is for the commit and the reply.
  Job job{shard_key_of(ask),
          shard.is_durable() ? shard.journal()->ownership() : 0,
          ask.reply_to(),
          ask.size() + count * sizeof(Letter),
          std::midpoint(now_ns, ask.deadline_ns()),
          now_ns,
          std::move(*request)};
  job.outcomes.assign(count, LetterOutcome::retry);
  job.unstarted.resize(count);
  std::iota(job.unstarted.begin(), job.unstarted.end(), 0);
  bytes_ += job.bytes;
  jobs_.push_back(std::make_shared<Job>(std::move(job)));
}

bool LetterRun::run_jobs() {
  const Outflow::Turns turns(outflow_);
  ctx_.slice.begin();
  const std::int64_t now_ns = ctx_.turn.steady_now_ns();
  bool has_advanced = false;
  for (std::size_t left = jobs_.size(); left > 0 && !(has_advanced && ctx_.slice.is_over()); --left) {
    const std::shared_ptr<Job> job = std::move(jobs_.front());
    jobs_.pop_front();
    Shard* shard = shard_of(*job);
    if (shard != nullptr && !ctx_.is_draining() && advance(job, *shard)) {
      job->advanced_ns = now_ns;
      has_advanced = true;
    }
    const bool is_late = now_ns >= std::min(job->until_ns, job->advanced_ns + letter_stall_ns);
    if (shard == nullptr || ctx_.is_draining() || is_late || job->unstarted.size() + job->running == 0) {
      answer(*job, shard);
      has_advanced = true;
    } else {
      jobs_.push_back(job);
    }
  }
  return has_advanced;
}

// After a loss of the log, the job's earlier turns may be undone, so its later letters must not run.
Shard* LetterRun::shard_of(const Job& job) const {
  Shard* shard = ctx_.shards.find(job.shard.first, job.shard.second);
  if (shard == nullptr || !shard->may<Work::upkeep>()) return nullptr;
  return !shard->is_durable() || shard->journal()->ownership() == job.ownership ? shard : nullptr;
}

bool LetterRun::has_capacity(const Shard& shard, LetterAction action) {
  if (action == LetterAction::check || action == LetterAction::confirm) return true;
  if (action == LetterAction::discard) return outflow_.capacity().in_log;
  // Only a replay or a discard can end that blocker, and with it the wait of the deferred messages.
  Blockers blocked = shard.blockers<Work::message>();
  if (blocked.has(Blocker::letters_overfull))
    blocked = blocked.without({Blocker::letters_overfull, Blocker::messages_deferred});
  // A full window may hold the shard's tells to itself, which wait for this replay.
  const Blockers limits = shard.blockers<Work::reliable_tell>().has(Blocker::letters_full)
                              ? replay_limits.without({Blocker::tell_window_full})
                              : replay_limits;
  return !outflow_.must_release() && outflow_.capacity().for_record() && blocked.empty() &&
         !shard.blockers<Work::record>().has_any(limits) &&
         (shard.is_durable() || !ctx_.replay_holds.is_full());
}

// Makes one pass over the letters that have not started. Returns whether any has.
bool LetterRun::advance(const std::shared_ptr<Job>& job, Shard& shard) {
  const MeasuredTurn measured = ctx_.measured(shard);
  std::set<std::string_view> busy;
  std::vector<std::size_t>& unstarted = job->unstarted;
  auto kept = unstarted.begin();
  auto next = kept;
  while (next != unstarted.end() && has_capacity(shard, job->request.action)) {
    const std::size_t index = *next++;
    const std::string_view receiver = job->request.letters[index].entity;
    const Step step = busy.contains(receiver) ? Step::receiver_busy : take(job, index, shard);
    if (step == Step::receiver_busy) busy.insert(receiver);
    if (step != Step::taken) *kept++ = index;
    if (step == Step::taken && ctx_.slice.ends_with_turn()) break;
  }
  const bool has_advanced = kept != next;
  unstarted.erase(kept, next);
  return has_advanced;
}

LetterRun::Step LetterRun::take(const std::shared_ptr<Job>& job, std::size_t index, Shard& shard) {
  const Letter& letter = job->request.letters[index];
  const LetterAction action = job->request.action;
  const auto end_as = [&](LetterOutcome outcome) {
    job->outcomes[index] = outcome;
    return Step::taken;
  };
  const LetterOutcome state = check_letter(shard, letter.id, action);
  const bool has_failed_late = action == LetterAction::replay && late_failures_.erase(letter.id) > 0;
  if (has_failed_late && state == LetterOutcome::settled) return end_as(LetterOutcome::failed_again);
  if (action == LetterAction::check || action == LetterAction::confirm || state == LetterOutcome::settled ||
      (action == LetterAction::replay && state == LetterOutcome::obsolete))
    return end_as(state);
  // The receiver's later letters may go on, because they are queued behind this one.
  if (const auto flight = flights_.find(letter.id);
      flight != flights_.end() && !flight->second.letter.expired())
    return Step::in_flight;
  if (shard.is_durable() && !shard.requests().letters().ledger().can_settle(letter.id))
    return end_as(LetterOutcome::refused);
  if (action == LetterAction::discard) {
    mark_settled(shard, letter.id);
    return end_as(LetterOutcome::done);
  }
  if (const auto skipped = why_skipped(shard, letter, *ctx_.catalogue.at(shard.type_number()).placement))
    return end_as(*skipped);
  if (letter.kind != LetterKind::emit) return replay(job, index, shard);
  const auto outcome = emit_again(job, index, shard);
  return outcome ? end_as(*outcome) : Step::taken;
}

LetterRun::Step LetterRun::replay(const std::shared_ptr<Job>& job, std::size_t index, Shard& shard) {
  if (shard.ordered_asks().is_full(job->request.letters[index].entity)) return Step::receiver_busy;
  Letter copy = job->request.letters[index];
  ReplayedLetter::Target target = address(copy, shard);
  target.settle = std::bind_front(&LetterRun::settle, this);
  const auto letter = std::make_shared<ReplayedLetter>(std::move(copy), std::move(target));
  const TurnResult result = convert_and_run(ctx_, sources_, shard, letter);
  if (is_postponed(result.reason)) return Step::receiver_busy;
  count(ctx_.counters.messages);
  flights_[letter->letter.id] = {letter, job, index};
  ++job->running;
  settle(*letter, result);
  return Step::taken;
}

// The error that has ended an ask would only fail again. A shard without a log may run a record twice, so it
// runs the record that the ask has kept instead. A durable shard does so only if that repeats no effect.
ReplayedLetter::Target LetterRun::address(Letter& letter, const Shard& shard) const {
  const TypeNumber type = shard.type_number();
  const Catalogue::Entry* sender =
      ctx_.catalogue.find(letter.header(letter_header::sender_type).value_or(""));
  ReplayedLetter::Target target{
      type, shard.id(), modules::message_number(letter.message),
      shard.is_durable() ? 0 : ctx_.replay_holds.next_tag(),
      ctx_.table.dead_letter_routes.find(type, sender == nullptr ? type : sender->type->number)};
  const auto topic = letter.header(letter_header::source_topic);
  if (!topic || !letter.number(letter_header::source_offset)) return target;
  sources_.for_each_partition(shard, [&](const SourceReader& reader, const LanePartition& partition) {
    if (partition.plan().topic != topic) return;
    if (letter.kind == LetterKind::record && partition.plan().dead_letters)
      target.dead_letters = partition.plan().dead_letters;
    if (letter.kind == LetterKind::reply && (!shard.is_durable() || letter.header(letter_header::rerun)) &&
        letter.number(letter_header::reply_status).value_or(0) != SHOAL_STATUS_OK) {
      letter.kind = LetterKind::record;
      if (letter.message.empty()) target.message = reader.plan().message;
    }
  });
  return target;
}

std::optional<LetterOutcome> LetterRun::emit_again(const std::shared_ptr<Job>& job, std::size_t index,
                                                   Shard& shard) {
  const Letter& read = job->request.letters[index];
  const auto output = ctx_.table.sinks.find_sink(read.header(letter_header::sink).value_or(""));
  if (!output) return LetterOutcome::unknown_message;
  const std::uint64_t tag = shard.is_durable() ? 0 : ctx_.replay_holds.next_tag();
  const auto letter = std::make_shared<const ReplayedLetter>(
      read, ReplayedLetter::Target{.type = shard.type_number(), .shard = shard.id(), .tag = tag});
  shard.begin(ctx_.turn, {});
  if (shard.is_durable()) {
    if (!shard.journal()->dead_letters().emit_original(ctx_.turn, letter->emit(*output)))
      return LetterOutcome::refused;
    mark_settled(shard, read.id);
    return LetterOutcome::done;
  }
  ctx_.turn.set_tag(tag);
  if (!ctx_.turn.send(letter->emit(*output))) return LetterOutcome::refused;
  flights_[read.id] = {letter, job, index};
  ++job->running;
  settle_without_log(shard, letter, {});
  return std::nullopt;
}

// Called after each attempt to run a letter's turn.
void LetterRun::settle(const ReplayedLetter& letter, const TurnResult& result) {
  if (is_postponed(result.reason)) return land(letter, LetterOutcome::retry);
  if (result.reason == DeadLetterReason::unknown_message) return land(letter, LetterOutcome::unknown_message);
  Shard& shard = *ctx_.shards.find(letter.target.type, letter.target.shard);
  const bool has_failed = result.reason != DeadLetterReason::none;
  if (has_failed) {
    outflow_.messages().dead_letters().add(ctx_.turn.input(), {.type = shard.type().name,
                                                               .message = letter.letter.message,
                                                               .reason = result.reason,
                                                               .detail = ctx_.turn.error(),
                                                               .source = "(replay)"});
  }
  if (!shard.is_durable()) return settle_without_log(shard, letter.shared_from_this(), result);
  if (result.retained) return;
  // A turn that has refused the letter has logged the new one already.
  if (has_failed && !shard.requests().letters().is_settled(letter.letter.id) &&
      !shard.journal()->dead_letters().add(ctx_.turn, result.reason))
    return land(letter, LetterOutcome::refused);
  mark_settled(shard, letter.letter.id);
  land(letter, has_failed ? LetterOutcome::failed_again : LetterOutcome::done);
}

// Like a record's offset, the letter is settled only when the turn's outputs are safe.
void LetterRun::settle_without_log(Shard& shard, const std::shared_ptr<const ReplayedLetter>& letter,
                                   const TurnResult& result) {
  const ReplayedLetter::Target& target = letter->target;
  Turn& turn = ctx_.turn;
  if (result.retained) return ctx_.replay_holds.add(target.tag, holds_of_turn(ctx_, shard), {});
  LetterOutcome outcome = LetterOutcome::done;
  if (result.reason != DeadLetterReason::none) {
    const LetterStamp stamp{
        shard.requests().letters().unsettled(derive_letter_id(text_of(letter->letter.id))),
        letter->letter.order};
    DeadLetterRecord again(turn.input(), cause_of(turn, result.reason, stamp));
    const bool is_sent = target.dead_letters && turn.send(again.to(*target.dead_letters, 0));
    outcome = is_sent ? LetterOutcome::failed_again : LetterOutcome::refused;
  }
  ctx_.replay_holds.add(target.tag, holds_of_turn(ctx_, shard),
                        [this, letter, outcome](ReplayHolds::End end) {
                          if (end == ReplayHolds::End::rejected || outcome == LetterOutcome::refused)
                            return land(*letter, LetterOutcome::refused);
                          const Shard* open = ctx_.shards.find(letter->target.type, letter->target.shard);
                          if (open == nullptr || open->is_durable() || open->ordered_asks().is_cut_off())
                            return land(*letter, LetterOutcome::retry);
                          mark_settled(*open, letter->letter.id);
                          land(*letter, outcome);
                        });
}

void LetterRun::land(const ReplayedLetter& letter, LetterOutcome outcome) {
  const auto flight = flights_.extract(letter.letter.id);
  const std::shared_ptr<Job> job = flight ? flight.mapped().job.lock() : nullptr;
  if (job == nullptr) {
    if (late_failures_.size() == late_failures_max) late_failures_.erase(late_failures_.begin());
    if (outcome == LetterOutcome::failed_again) late_failures_.insert(letter.letter.id);
    return;
  }
  job->outcomes[flight.mapped().index] = outcome;
  job->advanced_ns = ctx_.steady_ns();
  --job->running;
}

// A durable shard's outcomes leave after the commit, like any reply.
void LetterRun::answer(const Job& job, const Shard* shard) {
  bytes_ -= job.bytes;
  if (shard == nullptr) return add_host_reply(ctx_.outgoing(), job.asker, SHOAL_STATUS_IN_DOUBT, why_closing);
  Outputs& outputs = shard->is_durable() ? ctx_.held.open().outputs : ctx_.shared_state.outputs;
  if (shard->is_durable()) ctx_.held.add_part(*shard->journal(), job.ownership, outputs.mark());
  const std::string body = encode_letter_outcomes(job.outcomes);
  outputs.outgoing.add_unbounded(
      {.kind = EnvelopeKind::reply, .body = to_bytes(body), .reply_to = job.asker});
}

void LetterRun::tick() {
  ctx_.replay_holds.tick();
  std::erase_if(flights_, [](const auto& flight) { return flight.second.letter.expired(); });
}

}  // namespace shoal::engine
