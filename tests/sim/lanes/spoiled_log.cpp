#include "tests/sim/lanes/spoiled_log.hpp"

#include <algorithm>
#include <utility>
#include <variant>

#include "host/engine/messages/stored_message.hpp"
#include "host/engine/shard_tables/source_positions.hpp"
#include "shoal/base/assert.hpp"
#include "shoal/base/bytes.hpp"
#include "tests/sim/lanes/lane_plan.hpp"

namespace shoal::sim {

using namespace journal;

namespace {

constexpr std::uint32_t void_chunk_id = UINT32_MAX;

std::string bytes_of(const RecordHeader& header, const RecordBody& body) {
  std::string bytes(encoded_bytes(body), '\0');
  encode(header, body, bytes.data());
  sum_up(bytes, bytes.size(), 0);
  return bytes;
}

// Of turns that emit nothing: two records of one sequence that both do are more than a lane bears.
bool only_changes_state(const RecordBody& body) {
  if (!tells_sent_by(body).empty()) return false;
  if (const auto* turn = std::get_if<TurnRecord>(&body)) return turn->effects.emits.empty();
  if (const auto* states = std::get_if<States>(&body)) return states->effects.emits.empty();
  return false;
}

const Effects* effects_of(const RecordBody& body) {
  if (const auto* turn = std::get_if<TurnRecord>(&body)) return &turn->effects;
  if (const auto* states = std::get_if<States>(&body)) return &states->effects;
  return nullptr;
}

// Returns the content of an open ask without the fields that only an ordered ask has.
std::string_view without_order(std::string_view content) {
  FieldReader fields(content);
  fields.text();
  fields.number();
  fields.text();
  fields.number();
  fields.number();
  engine::take_stored_ask(fields);
  return content.substr(0, content.size() - fields.rest().size());
}

// Returns it without the fields that only a retrying ask has.
std::string_view without_retry_for(std::string_view content) {
  FieldReader fields(content.substr(without_order(content).size()));
  fields.number();
  fields.text();
  return content.substr(0, content.size() - fields.rest().size());
}

// For people.
std::string text_of(const Record& record) {
  std::string text = std::to_string(record.header.shard.type.value % 10) + "/" +
                     std::to_string(record.header.shard.shard.value) + " " +
                     std::to_string(record.header.epoch.value) + ":" +
                     std::to_string(record.header.sequence.value) + " kind " +
                     std::to_string(static_cast<int>(record.header.kind));
  if (const auto* turn = std::get_if<TurnRecord>(&record.body)) {
    text += " " + std::string(turn->entity) + " at " + std::to_string(turn->revision);
    for (const Event& event : turn->events) text += " " + std::string(event.bytes);
  } else if (const auto* states = std::get_if<States>(&record.body)) {
    for (const StoredState& state : states->entities)
      text += " " + std::string(state.entity) + " at " + std::to_string(state.revision) + " " +
              std::string(state.bytes);
  } else if (const auto* snapshot = std::get_if<Snapshot>(&record.body)) {
    text += " " + std::string(snapshot->state.entity) + " at " + std::to_string(snapshot->state.revision) +
            " " + std::string(snapshot->state.bytes);
  }
  return text;
}

template <class Lists>
void forget_outcomes(Lists& lists, std::vector<journal::Reminder>& rest) {
  lists.answers = {};
  rest.assign(lists.reminders.begin(), lists.reminders.end());
  std::erase_if(rest, [](const journal::Reminder& item) { return item.is_of_request(); });
  lists.reminders = rest;
}

}  // namespace

void SpoiledLog::trace(const std::string& what) const {
  if (options_.trace) options_.trace(what);
}

void SpoiledLog::claim(ClaimRequest request) {
  lease_ms_ = request.lease_ms;
  if (!is_dead_) log_->claim(std::move(request));
}

void SpoiledLog::read(LogShard shard, ReadFrom from) {
  if (handed_over_.erase(shard) > 0 && from.sequence.value > 1) ++options_.ahead->continued;
  if (!is_dead_) log_->read(shard, std::move(from));
}

void SpoiledLog::give_back(const ReadChunk& chunk) {
  if (chunk.id == void_chunk_id) return;
  spoiled_chunks_.erase(chunk.id);
  log_->give_back(chunk);
}

Sequence SpoiledLog::append(LogShard shard, const RecordBody& body) {
  Own& own = own_.at(shard);
  const bool forgets_id = options_.bug == LaneBug::forgets_producer_id &&
                          std::exchange(own.last_kind, kind_of(body)) == RecordKind::checkpoint_begin &&
                          kind_of(body) == RecordKind::producer;
  RecordBody logged = body;
  if (forgets_id) std::get<Producer>(logged).transactional_id = "nobody";
  own.last = log_->append(shard, logged);
  const RecordHeader header{shard, own.epoch, own.last, kind_of(body)};
  if (options_.trace) options_.trace("appends " + text_of({header, body}));
  if (options_.bug == LaneBug::recovers_uncounted && only_changes_state(body)) {
    own.turns.emplace(own.last.value, bytes_of(header, body));
  }
  if (options_.bug >= LaneBug::reads_ahead_uncommitted && only_changes_state(body))
    options_.ahead->appended.try_emplace({shard, own.last.value}, bytes_of(header, body));
  spoil_counting(shard, body);
  if (options_.fragmented != nullptr && kind_of(body) == RecordKind::fragment)
    note_appended(own, {header, body});
  // So the look at the clock comes after it, and is late where the lane stands in between.
  if (options_.bug == LaneBug::leases_after_commit) {
    log_->submit();
    options_.stand_still();
  }
  const Sequence last = own.last;
  options_.at_call();
  return last;
}

void SpoiledLog::note_appended(Own& own, const Record& record) {
  if (!is_dead_) log_->submit();
  const Record* whole = own.appended.add(record).value();
  if (whole == nullptr) return;
  own.last_fragments[whole->header.sequence.value] = record.header.sequence.value;
  RecordBody half = whole->body;
  if (auto* turn = std::get_if<TurnRecord>(&half)) turn->effects = {};
  if (auto* states = std::get_if<States>(&half)) states->effects = {};
  if (effects_of(half) != nullptr)
    options_.fragmented->halves[{record.header.shard, whole->header.sequence.value}] =
        bytes_of(whole->header, half);
}

void SpoiledLog::note_read(Own& own, std::string_view records) {
  while (const auto bytes = take_record(records)) {
    const Record& record = *decoder_.decode(*bytes).value();
    const auto* fragment = std::get_if<Fragment>(&record.body);
    if (fragment != nullptr && fragment->offset == 0) own.torn_from = record.header.sequence.value;
    if (own.read.add(record).value() != nullptr) own.torn_from = 0;
  }
}

void SpoiledLog::spoil_counting(LogShard shard, const RecordBody& body) {
  spoil_telling(shard, effects_of(body));
  const auto* states = std::get_if<States>(&body);
  if (options_.bug != LaneBug::stores_uncounted || options_.states == nullptr || states == nullptr) return;
  const auto mark = options_.states->mark(shard);
  if (!mark || !mark.value()) return;
  (void)options_.states->write(shard, {states->entities}, *mark.value());
  options_.stand_still();  // it may be killed before the record counts
}

// Nobody asks and nothing is emitted: what leaves early are the tells of records.
void SpoiledLog::spoil_telling(LogShard shard, const Effects* effects) {
  if (options_.bug != LaneBug::tells_before_counting || effects == nullptr) return;
  if (!effects->tells.empty() && !effects->sources.empty()) told_[shard] = own_.at(shard).last;
}

void SpoiledLog::submit() {
  if (options_.bug == LaneBug::answers_before_counting) {
    for (const auto& [shard, own] : own_) early_[shard] = own.last;
  }
  for (const auto& [shard, through] : std::exchange(told_, {})) early_[shard] = through;
  if (!is_dead_) log_->submit();
  options_.at_call();
}

bool SpoiledLog::poll(LogListener& listener) {
  listener_ = &listener;
  if (is_dead_) {
    const bool has_any = !own_.empty();
    report_all_lost();
    return has_any;
  }
  const auto early = std::exchange(early_, {});
  for (const auto& [shard, through] : early) {
    const auto own = own_.find(shard);
    if (own != own_.end()) listener.committed({shard, own->second.epoch, through});
  }
  return log_->poll(*this) || !early.empty();
}

void SpoiledLog::follow(const std::string& type, ShardId shard, ReadFrom from) {
  followed_.erase({type_number(type), shard});
  log_->follower()->follow(type, shard, std::move(from));
}

std::optional<Followed> SpoiledLog::take() {
  std::optional<Followed> followed = is_dead_ ? std::nullopt : log_->follower()->take();
  if (!followed) return followed;
  if (!followed->problem.empty()) trace("stops reading ahead: " + followed->problem);
  const std::string records = std::exchange(followed->records, {});
  std::string_view rest = records;
  while (const auto bytes = take_record(rest)) {
    Record record = *decoder_.decode(*bytes).value();
    if (options_.trace) options_.trace("reads ahead " + text_of(record));
    followed_[followed->shard] = record.header.sequence.value;
    if (options_.bug == LaneBug::reads_ahead_voided)
      add_appended(*followed, record.header.sequence.value, record.header.epoch);
    if (options_.bug == LaneBug::reads_ahead_no_erasures) {
      if (auto* turn = std::get_if<TurnRecord>(&record.body)) turn->effects.erased = {};
      if (auto* states = std::get_if<States>(&record.body)) states->effects.erased = {};
    }
    followed->records += bytes_of(record.header, record.body);
  }
  const auto last = followed_.find(followed->shard);
  if (options_.bug == LaneBug::reads_ahead_uncommitted && followed->complete_at_ns && last != followed_.end())
    add_appended(*followed, last->second + 1, Epoch(UINT64_MAX));
  return followed;
}

// Adds the record that was first appended with this sequence, if that was before the given epoch.
void SpoiledLog::add_appended(Followed& followed, std::uint64_t sequence, Epoch before) const {
  const auto found = options_.ahead->appended.find({followed.shard, sequence});
  if (found == options_.ahead->appended.end() || header_of(found->second)->epoch >= before) return;
  followed.records += found->second;
  followed.epochs.push_back({header_of(found->second)->epoch, {}, {}, {}});
}

void SpoiledLog::die() {
  is_dead_ = true;
  for (auto& [shard, own] : own_) keep_void(shard, own);
}

void SpoiledLog::report_all_lost() {
  const auto lost = std::exchange(own_, {});
  for (const auto& [shard, own] : lost)
    listener_->failed({shard, own.epoch, LogFailure::newer_claim, "its host was killed"});
}

void SpoiledLog::keep_void(LogShard shard, Own& own) {
  if (!own.turns.empty()) (*options_.void_records)[shard] = own.turns.begin()->second;
}

void SpoiledLog::claimed(const Claimed& outcome) {
  trace("owns " + std::to_string(outcome.shard.type.value % 10) + "/" +
        std::to_string(outcome.shard.shard.value) + " in epoch " + std::to_string(outcome.epoch.value) +
        " from " + std::to_string(outcome.next.value));
  told_.erase(outcome.shard);
  early_.erase(outcome.shard);
  own_[outcome.shard] = {outcome.epoch, Sequence(outcome.next.value - 1), {}, true};
  Claimed told = outcome;
  if (options_.bug == LaneBug::answers_during_lease) told.earlier_lease_ms = 0;
  if (options_.bug == LaneBug::waits_for_own_lease && told.earlier_lease_ms > 0)
    told.earlier_lease_ms = lease_ms_;
  listener_->claimed(told);
}

void SpoiledLog::claim_refused(const ClaimRefused& outcome) {
  trace("is refused: " + outcome.message);
  listener_->claim_refused(outcome);
}

void SpoiledLog::committed(const Committed& outcome) {
  const auto own = own_.find(outcome.shard);
  if (own != own_.end()) {
    auto& turns = own->second.turns;
    turns.erase(turns.begin(), turns.upper_bound(outcome.through.value));
  }
  trace("counts " + std::to_string(outcome.shard.type.value % 10) + "/" +
        std::to_string(outcome.shard.shard.value) + " " + std::to_string(outcome.epoch.value) + ":" +
        std::to_string(outcome.through.value));
  Committed told = outcome;
  if (options_.bug == LaneBug::emits_before_last_fragment && own != own_.end()) {
    for (const auto& [first, last] : own->second.last_fragments) {
      if (first <= outcome.through.value) told.through.value = std::max(told.through.value, last);
    }
  }
  listener_->committed(told);
}

void SpoiledLog::failed(const Failed& outcome) {
  trace("loses " + std::to_string(outcome.shard.shard.value) + ": " + outcome.message);
  const auto own = own_.find(outcome.shard);
  if (own != own_.end()) {
    keep_void(outcome.shard, own->second);
    own_.erase(own);
  }
  listener_->failed(outcome);
}

void SpoiledLog::shard_closed(LogShard shard) {
  own_.erase(shard);
  listener_->shard_closed(shard);
}

bool SpoiledLog::spoils_records() const {
  return options_.bug == LaneBug::forgets_emits || options_.bug == LaneBug::forgets_positions ||
         options_.bug == LaneBug::believes_new_topics || options_.bug >= LaneBug::forgets_open_asks;
}

void SpoiledLog::read_chunk(const ReadChunk& chunk) {
  if (options_.trace) {
    std::string_view rest = chunk.bytes;
    while (const auto record = take_record(rest))
      options_.trace("reads " + text_of(*decoder_.decode(*record).value()));
  }
  if (options_.fragmented != nullptr && own_.contains(chunk.shard))
    note_read(own_.at(chunk.shard), chunk.bytes);
  if (!spoils_records()) return listener_->read_chunk(chunk);
  std::string& bytes = spoiled_chunks_[chunk.id];
  std::string_view rest = chunk.bytes;
  while (const auto record = take_record(rest)) bytes += spoiled(*record);
  listener_->read_chunk({chunk.shard, bytes, chunk.records, chunk.id});
}

void SpoiledLog::read_end(const ReadEnd& outcome) {
  const auto own = own_.find(outcome.shard);
  if (own != own_.end() && own->second.is_recovering && own->second.torn_from != 0) {
    ++options_.fragmented->torn;
    const auto half = options_.fragmented->halves.find({outcome.shard, own->second.torn_from});
    if (options_.bug == LaneBug::applies_half_turns && half != options_.fragmented->halves.end())
      listener_->read_chunk({outcome.shard, half->second, 1, void_chunk_id});
  }
  const auto found = options_.void_records->find(outcome.shard);
  if (own != own_.end() && std::exchange(own->second.is_recovering, false) &&
      options_.bug == LaneBug::recovers_uncounted && found != options_.void_records->end()) {
    listener_->read_chunk({outcome.shard, found->second, 1, void_chunk_id});
  }
  listener_->read_end(outcome);
}

std::string SpoiledLog::spoiled(std::string_view bytes) {
  const auto record = decoder_.decode(bytes);
  SHOAL_ASSERT(record.has_value());
  RecordBody body = record.value()->body;
  if (auto* turn = std::get_if<TurnRecord>(&body)) spoil(turn->effects);
  if (auto* states = std::get_if<States>(&body)) spoil(states->effects);
  if (auto* part = std::get_if<CheckpointPart>(&body)) {
    if (options_.bug == LaneBug::forgets_emits) part->emits = {};
    if (options_.bug == LaneBug::forgets_open_asks) part->asks = {};
    if (options_.bug == LaneBug::forgets_outcomes) forget_outcomes(*part, reminders_);
    progress_.assign(part->sources.begin(), part->sources.end());
    if (options_.bug == LaneBug::forgets_positions) progress_.clear();
    for (SourceProgress& progress : progress_) spoil(progress.last);
    part->sources = progress_;
  }
  return bytes_of(record.value()->header, body);
}

void SpoiledLog::spoil(Effects& effects) {
  if (options_.bug == LaneBug::forgets_emits) effects.emits = {};
  if (options_.bug == LaneBug::forgets_open_asks) effects.asks = {};
  asks_.assign(effects.asks.begin(), effects.asks.end());
  for (OpenAsk& ask : asks_) {
    if (options_.bug == LaneBug::forgets_ask_order && ask.number != 0)
      ask.content = without_order(ask.content);
    if (options_.bug == LaneBug::forgets_retry_for && ask.number != 0)
      ask.content = without_retry_for(ask.content);
    if (options_.bug == LaneBug::changes_request_ids && ask.number == 0) ask.content.remove_suffix(1);
  }
  effects.asks = asks_;
  if (options_.bug == LaneBug::forgets_outcomes) forget_outcomes(effects, reminders_);
  if (options_.bug == LaneBug::forgets_letter_bodies) {
    emits_.assign(effects.emits.begin(), effects.emits.end());
    for (Emit& emit : emits_) {
      if (emit.sink.find("dead-letters") != std::string_view::npos) emit.value.reset();
    }
    effects.emits = emits_;
  }
  positions_.assign(effects.sources.begin(), effects.sources.end());
  if (options_.bug == LaneBug::forgets_positions) positions_.clear();
  for (SourcePosition& position : positions_) spoil(position);
  effects.sources = positions_;
}

// As if the record had always been what the topic has there now.
void SpoiledLog::spoil(SourcePosition& position) const {
  if (options_.bug != LaneBug::believes_new_topics || position.offset < 0) return;
  for (const auto& [key, log] : options_.topics->partitions()) {
    const bool is_it = type_number(key.first).value == position.source && key.second == position.partition;
    if (!is_it || position.offset >= static_cast<std::int64_t>(log.records.size())) continue;
    const SourceRecord& now = log.records[static_cast<std::size_t>(position.offset)];
    shoal_record record{};
    record.key = to_bytes(std::string_view(now.key));
    record.value = to_bytes(std::string_view(now.value));
    position.timestamp_ms = now.timestamp_ms;
    position.crc = engine::record_crc(record);
  }
}

}  // namespace shoal::sim
