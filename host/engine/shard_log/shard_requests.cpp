#include "host/engine/shard_log/shard_requests.hpp"

#include <xxhash.h>

#include <algorithm>
#include <cstdint>
#include <utility>

#include "host/engine/messages/lane_clock.hpp"
#include "host/engine/messages/stored_message.hpp"
#include "host/engine/shard_log/logged_ask.hpp"
#include "host/engine/turns/durable_turn.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::engine {
namespace {

constexpr std::size_t answer_bytes_beside = 64;       // the maximum overhead of an outcome in a record
constexpr std::size_t stored_key_bytes_beside = 192;  // likewise in StoredKeys, without the id
// Caller's keys alone never make the shard reject the host's ask ids.
constexpr std::uint64_t ask_id_budget_factor = 2;

// The first field of a forwarded request's outcome.
constexpr std::uint64_t forward_to_durable = 1;
constexpr std::uint64_t forward_same_body = 2;

std::string forward_of(const Turn& turn, const Envelope& forwarded) {
  EnvelopeParts parts = forwarded.parts();
  const bool is_same = parts.body.size > 0 && to_view(parts.body) == to_view(turn.message()->body());
  if (is_same) parts.body = null_bytes;
  std::string bytes;
  FieldAppender fields(bytes);
  fields.put((turn.options().catalogue->at(parts.type).is_durable ? forward_to_durable : 0) |
             (is_same ? forward_same_body : 0));
  put_stored_ask(fields, parts);
  return bytes;
}

void reply_in_doubt(Turn& turn, std::string_view why) {
  turn.reply_again({sizeof(shoal_reply), SHOAL_STATUS_IN_DOUBT, SHOAL_CODEC_BYTES, 0, to_bytes(why)});
}

// The repeat goes where the first attempt went, without a turn that might choose another entity.
void forward_again(Turn& turn, std::string_view forward) {
  journal::FieldReader fields(forward);
  const std::uint64_t flags = fields.number();
  std::optional<EnvelopeParts> ask = take_stored_ask(fields);
  const Catalogue::Entry* target =
      ask && !ask->id.empty() ? turn.options().catalogue->find(ask->type) : nullptr;
  if (target == nullptr)
    return reply_in_doubt(turn, "the request was forwarded and may have run; it cannot be forwarded again");
  ask->shard = target->placement->place(to_bytes(ask->id));  // the type may have been resharded since
  ask->is_to_durable = (flags & forward_to_durable) != 0;
  // A log retains keys longer than a non-durable type does in memory.
  const bool outlasts_target = turn.options().catalogue->at(turn.message()->type()).is_durable;
  if (!ask->is_to_durable && !turn.message()->is_retrying() && (outlasts_target || ask->request_id.empty()))
    return reply_in_doubt(turn, "the request was forwarded to a non-durable type and may have run");
  if ((flags & forward_same_body) != 0) ask->body = turn.message()->body();
  turn.forward_again(*ask);
  if (!turn.answered()) reply_in_doubt(turn, "the request was forwarded and may have run: try again");
}

DeadLetterReason answer_repeat(Turn& turn, const RequestOutcome& first) {
  const Envelope& repeat = *turn.message();
  switch (first.state) {
    case RequestState::running:
    case RequestState::deferred:
      turn.set_error("a message with this request id is still in progress: try again later");
      return DeadLetterReason::repeated;
    case RequestState::refused:
      turn.set_error(first.body);
      return repeat.reply_to().is_set() ? DeadLetterReason::refused_by_turn : DeadLetterReason::none;
    case RequestState::replied:
      if (repeat.asker().is_set())
        turn.reply_again({sizeof(shoal_reply), first.status, first.codec, 0, to_bytes(first.body)});
      break;
    case RequestState::forwarded:
      if (repeat.asker().is_set()) forward_again(turn, first.body);
      break;
    case RequestState::done:
      break;
  }
  return DeadLetterReason::none;
}

// A stashed request has not finished, unless its turn has answered it.
bool finishes(const Turn& turn) { return !turn.stashes() || turn.answer() != nullptr; }

// Effects that would not get a record by themselves, and must not happen twice.
bool has_unlogged_effects(const Turn& turn) {
  const Envelope* answer = turn.answer();
  if (answer == nullptr ? turn.answered() : answer->is_message()) return true;
  if (turn.changed() && (!turn.changes().timers.empty() || turn.changes().unstash)) return true;
  const std::size_t sent =
      turn.sends() ? turn.outgoing().bytes() - turn.sending_from().outgoing.envelope_bytes : 0;
  return sent > (answer == nullptr ? 0 : answer->size());
}

// The entity asks its caller to try again, so the reply must not answer the next attempt.
bool asks_for_retry(shoal_status status) {
  return status == SHOAL_STATUS_OVERLOADED || status == SHOAL_STATUS_UNAVAILABLE;
}

bool asks_for_retry(const Turn& turn) {
  const Envelope* answer = turn.answer();
  return answer != nullptr && !answer->is_message() && asks_for_retry(answer->status());
}

// Such a reply is logged with its turn's effects, but must not refuse the caller for a day.
void shorten(StoredKeys::Place& place, std::int64_t retention_ms) {
  place.expires_ms -= stored_key_retention_ms - retention_ms;
  place.reply_expires_ms = place.expires_ms;
}

// An ask that is in progress has its own key, so that the slot keeps the outcome of the previous ask. If this
// ask ends without an effect, that outcome must still stop a delayed attempt of the previous one.
RequestKey running_key_of(const auto& name) {
  return {name.key.high, name.key.low | (name.is_ask_id ? std::uint64_t{1} << 63 : 0)};
}

const RequestEntry* latest_entry(const RequestWindow& window, const auto& name) {
  const RequestEntry* ended = window.find(name.key);
  // Such a reply is stored if its turn was logged, or if it was deferred.
  if (ended != nullptr && name.may_run_again && asks_for_retry(ended->outcome.status) &&
      ended->check == name.check)
    ended = nullptr;
  const RequestEntry* running = name.is_ask_id ? window.find(running_key_of(name)) : nullptr;
  return running != nullptr && (ended == nullptr || running->check > ended->check) ? running : ended;
}

void end_running_ask(RequestWindow& window, const auto& name) {
  const RequestEntry* running = window.find(running_key_of(name));
  if (running != nullptr && running->check <= name.check) window.erase(running_key_of(name));
}

}  // namespace

ShardRequests::Names ShardRequests::names_of(const Envelope& request, std::int64_t now_ns) const {
  const std::int64_t left_ms = std::max<std::int64_t>(request.deadline_ns() - now_ns, 0) / ns_per_ms;
  Names names;
  if (request.has_ask_id()) {
    const AskId id = request.ask_id();
    const RequestKey key = ask_key(id, request.hops());
    const std::int64_t margin_ms = id.is_logged ? logged_ask_retention_ms : window_.window_ms();
    names.all[names.count++] = {key, id.number, left_ms + margin_ms, true, id.is_retrying};
  }
  if (request.has_request_id()) {
    const std::string_view key = request.request_id();
    const XXH128_hash_t hash = XXH3_128bits_withSeed(
        key.data(), key.size(), request.hash() + (request.inherits_key() ? request.hops() : 0));
    const shoal_bytes body = request.body();
    names.all[names.count++] = {
        {hash.high64, RequestKey::low_of(hash.low64, token_share_of(key))},
        XXH3_64bits_withSeed(body.data, body.size, request.message().value),
        request.inherits_key() ? window_.forwarded_window_ms() : window_.window_ms(),
        false,
        request.is_retrying(),
        stored_ != nullptr && request.is_external() ? request.id() : std::string_view()};
  }
  return names;
}

const RequestEntry* ShardRequests::find(const Name& name) const {
  const RequestEntry* stored = name.entity.empty() ? nullptr : stored_->find({name.entity, name.key});
  return stored != nullptr ? stored : latest_entry(window_, name);
}

// Whether the shard already has an outcome under this name, or a later ask in the same slot.
bool ShardRequests::is_superseded(const Name& name) const {
  const RequestEntry* known = find(name);
  if (known == nullptr) return false;
  if (name.is_ask_id && known->check != name.check) return known->check > name.check;
  return known->outcome.state != RequestState::running;
}

std::optional<DeadLetterReason> ShardRequests::admit(Turn& turn) {
  const Envelope& request = *turn.message();
  window_.set_time(turn.steady_now_ns() / ns_per_ms);
  // An entity's other messages are duplicates by their key alone: a turn that runs again may vary the body.
  const bool compares_content = request.is_external() || request.is_retrying();
  bool is_full = false;
  bool is_share_used_up = false;
  for (const Name& name : names_of(request, turn.steady_now_ns())) {
    const RequestEntry* known = find(name);
    if (known != nullptr && turn.letter() != nullptr && known->outcome.state == RequestState::refused) {
      window_.erase(name.key);  // that refusal is what is being replayed
    } else if (known == nullptr) {
      is_full = is_full || window_.is_full(name.is_ask_id ? ask_id_budget_factor : 1);
      is_share_used_up = is_share_used_up || (request.is_external() && window_.is_used_up(name.key.share()));
    } else if (known->check == name.check || (!name.is_ask_id && !compares_content)) {
      return answer_repeat(turn, known->outcome);
    } else if (!name.is_ask_id) {
      turn.set_error("the key was first used with another message or body: choose a new key");
      return DeadLetterReason::key_reused;
    } else if (known->check > name.check) {
      turn.set_error("the ask ended before this attempt arrived");
      return DeadLetterReason::deadline;
    }
  }
  if (is_share_used_up && !is_full) {
    turn.set_error(
        "the token has used up its share of the type's request window: try again, or raise the type's "
        "request_window_memory");
    return DeadLetterReason::overloaded;
  }
  if (!is_full) return std::nullopt;
  turn.set_error("the request window of the type is full: try again, or raise its request_window_memory");
  return DeadLetterReason::overloaded;
}

RequestOutcome ShardRequests::replied(shoal_status status, shoal_codec codec, std::string_view body) const {
  if (body.size() <= retained_limit_bytes_) return {RequestState::replied, status, codec, std::string(body)};
  return {RequestState::replied, SHOAL_STATUS_REPLY_NOT_KEPT, SHOAL_CODEC_BYTES,
          "the request has run, but its reply was too large to be stored"};
}

RequestOutcome ShardRequests::outcome_of(const Turn& turn) const {
  const Envelope* answer = turn.answer();
  if (answer != nullptr && !answer->is_message())
    return replied(answer->status(), answer->codec(), to_view(answer->body()));
  if (answer != nullptr) {
    std::string forward = forward_of(turn, *answer);
    if (forward.size() > retained_limit_bytes_) forward.clear();
    return {.state = RequestState::forwarded, .body = std::move(forward)};
  }
  if (turn.dead_lettered()) return {.state = RequestState::refused, .body = turn.error()};
  if (auto token = turn.token()) return {.state = RequestState::deferred, .body = std::move(*token)};
  return {.state = RequestState::done};
}

void ShardRequests::settle(const Turn& turn, const TurnResult& result) {
  const Envelope& request = *turn.message();
  // A turn that refuses its message keeps its effects.
  const bool has_run =
      result.reason == DeadLetterReason::none || result.reason == DeadLetterReason::refused_by_turn;
  if (!has_run || asks_for_retry(turn)) return forget(request);
  const bool waits = result.retained && turn.answer() == nullptr;
  for (const Name& name : names_of(request, turn.steady_now_ns())) {
    if (name.is_ask_id && !waits) end_running_ask(window_, name);  // `accept` has kept any effect's outcome
    if (is_superseded(name)) continue;
    if (waits) {
      const std::int64_t retention_ms = name.entity.empty() ? name.retention_ms : stored_key_retention_ms;
      window_.put(running_key_of(name), {name.check, retention_ms});
    } else if (!name.is_ask_id) {
      window_.put(name.key, {name.check, name.retention_ms, outcome_of(turn)});
    }
  }
}

void ShardRequests::forget(const Envelope& request) {
  for (const Name& name : names_of(request, 0)) {
    if (name.is_ask_id) {
      end_running_ask(window_, name);
    } else if (!is_superseded(name)) {
      window_.erase(name.key);
    }
  }
}

template <class Use>
void ShardRequests::for_each_deferred(const Turn& turn, Use&& use) const {
  if (!turn.changed()) return;
  for (const DeferredReply& reply : turn.changes().replies) {
    for (const RequestKey& key : window_.deferred_to(reply.token)) {
      RequestEntry entry = *window_.find(key);
      entry.outcome = replied(reply.status, reply.codec, reply.body);
      use(key, std::move(entry));
    }
  }
}

void ShardRequests::keep_deferred_replies(const Turn& turn) {
  for_each_deferred(
      turn, [this](const RequestKey& key, RequestEntry entry) { window_.put(key, std::move(entry)); });
}

// Two replies are kept only for the window. That of an erasing turn may contain the erased state. A forward
// under the entity's own request id must not be repeated after its target has forgotten that id.
StoredKeys::Place ShardRequests::place_of(const Turn& turn, StoredKeys::Key key,
                                          const Envelope* answer) const {
  const std::int64_t now_ms = turn.abi()->now_ns / ns_per_ms;
  const bool is_brief =
      turn.erases() || (answer != nullptr && answer->is_message() && !answer->is_external());
  return {std::move(key), now_ms + stored_key_retention_ms,
          now_ms + (is_brief ? window_.window_ms() : stored_key_retention_ms)};
}

void ShardRequests::prepare_deferred(const Turn& turn) {
  for_each_deferred(turn, [this](const RequestKey& key, RequestEntry entry) {
    prepared_.push_back({key, std::move(entry)});
  });
  if (!turn.changed() || stored_ == nullptr) return;
  for (const DeferredReply& reply : turn.changes().replies) {
    for (StoredKeys::Key& key : stored_->deferred_to(reply.token)) {
      const RequestEntry* waiting = stored_->find(key);
      if (waiting == nullptr) continue;
      prepared_.push_back({.key = {},
                           .entry = {waiting->check, 0, replied(reply.status, reply.codec, reply.body)},
                           .place = place_of(turn, std::move(key), nullptr)});
      if (asks_for_retry(reply.status)) shorten(*prepared_.back().place, window_.window_ms());
    }
  }
}

// A repeat is logged even without an effect, or a delayed earlier attempt could still have one.
bool ShardRequests::prepare(const Turn& turn) {
  prepare_deferred(turn);
  bool needs_record = has_prepared();
  const Envelope* request = turn.message();
  if (request != nullptr && request->is_request() && finishes(turn)) {
    // A turn that only reads is not logged, so its reply need not be copied.
    const Envelope* reply = turn.answer();
    const bool is_copied_later =
        reply != nullptr && !reply->is_message() && reply->body().size <= retained_limit_bytes_;
    for (const Name& name : names_of(*request, turn.steady_now_ns())) {
      if (is_superseded(name)) continue;
      prepared_.push_back(
          {name.key,
           {name.check, name.retention_ms, is_copied_later ? RequestOutcome{} : outcome_of(turn)},
           is_copied_later});
      if (!name.entity.empty() && cluster::active_version() >= stored_keys_version) {
        prepared_.back().place = place_of(turn, {name.entity, name.key}, reply);
        if (asks_for_retry(turn)) shorten(*prepared_.back().place, window_.window_ms());
      }
      if (name.may_run_again && asks_for_retry(turn)) continue;
      needs_record = needs_record || request->is_repeat() || has_unlogged_effects(turn);
    }
  }
  if (stored_ != nullptr && stored_->has_failed()) {
    drop_prepared();
    return false;
  }
  for (const Staged& one : prepared_) {
    const std::size_t body_bytes =
        one.lacks_reply ? turn.answer()->body().size : one.entry.outcome.body.size();
    const std::size_t bytes_beside =
        one.place ? stored_key_bytes_beside + 2 * one.place->key.entity.size() : answer_bytes_beside;
    turn.durable()->add_message_bytes(bytes_beside + body_bytes);
  }
  if (needs_record) turn.durable()->require_record(0);
  return true;
}

void ShardRequests::stage(const Turn& turn, StagedRows& rows) {
  for (Staged& one : prepared_) {
    if (std::exchange(one.lacks_reply, false)) one.entry.outcome = outcome_of(turn);
    if (one.place) {
      StoredKeys::for_each_item(*one.place, one.entry,
                                [&rows](const journal::Reminder& item) { rows.add(item); });
    } else {
      staged_.push_back(one);
    }
  }
}

void ShardRequests::accept() {
  for (Staged& one : prepared_) {
    if (one.place) {
      window_.erase(one.key);  // the request may have been queued
      StoredKeys::for_each_item(*one.place, one.entry,
                                [this](const journal::Reminder& item) { stored_->apply(item); });
    } else {
      one.entry.is_logged = true;
      window_.put(one.key, std::move(one.entry));
    }
  }
  drop_prepared();
}

void ShardRequests::add_view(const RequestKey& key, const RequestEntry& entry, std::int64_t retention_ms) {
  KeyBytes& bytes = keys_.emplace_back();
  journal::store(bytes.data(), key.high);
  journal::store(bytes.data() + sizeof key.high, key.low);
  const RequestOutcome& outcome = entry.outcome;
  views_.push_back({{},
                    entry.check,
                    retention_ms,
                    static_cast<std::uint32_t>(outcome.state),
                    outcome.status,
                    outcome.codec,
                    outcome.body});
}

std::span<const journal::AskAnswer> ShardRequests::views() {
  for (std::size_t i = 0; i < views_.size(); ++i) views_[i].request = {keys_[i].data(), keys_[i].size()};
  return views_;
}

std::span<const journal::AskAnswer> ShardRequests::answers() {
  keys_.clear();
  views_.clear();
  for (const Staged& one : staged_) add_view(one.key, one.entry, one.entry.retention_ms);
  return views();
}

bool ShardRequests::write_checkpoint(const CheckpointWriter& writer) {
  if (!window_.is_walking()) return true;
  keys_.clear();
  views_.clear();
  window_.walk(writer.step_bytes, [this](const RequestKey& key, const RequestEntry& entry,
                                         std::int64_t left_ms) { add_view(key, entry, left_ms); });
  if (!views_.empty()) writer.append(journal::CheckpointPart{{}, {}, {}, views()});
  return !window_.is_walking();
}

// A state that this release does not know still implies that the request has run.
void ShardRequests::replay(std::span<const journal::AskAnswer> answers) {
  for (const journal::AskAnswer& answer : answers) {
    if (answer.request.size() != KeyBytes().size()) continue;
    const RequestKey key{journal::load<std::uint64_t>(answer.request.data()),
                         journal::load<std::uint64_t>(answer.request.data() + sizeof(std::uint64_t))};
    const bool is_known = answer.state <= static_cast<std::uint32_t>(RequestState::forwarded);
    const RequestState state = is_known ? static_cast<RequestState>(answer.state) : RequestState::done;
    window_.put(key, {answer.check,
                      answer.retention_ms,
                      {state, answer.status, answer.codec, std::string(answer.body)},
                      true});
  }
}

void ShardRequests::clear() {
  window_.clear();
  prepared_.clear();
  staged_.clear();
}

}  // namespace shoal::engine
