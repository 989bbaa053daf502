#include "tests/sim/pipelines/pipeline_oracle.hpp"

#include <algorithm>
#include <array>
#include <charconv>

#include "host/engine/turns/turn_result.hpp"

namespace shoal::sim::pipelines {

namespace {

using Cause = Step::Cause;
using Ending = Step::Ending;

constexpr const char* back_pressure = "back-pressure";
constexpr const char* safe_records = "safe records";
constexpr const char* one_reply = "one reply";
constexpr const char* one_effect = "one effect";
constexpr const char* honest_status = "honest status";
constexpr const char* dead_letters = "dead letters";
constexpr const char* ask_order = "ask order";
constexpr const char* retry_for = "retry_for";
constexpr const char* one_request_id = "one request id";

// Takes the next number off `text`, with all that stands before it. 0 where there is none.
std::uint64_t take_number(std::string_view& text) {
  text.remove_prefix(std::min(text.find_first_of("0123456789"), text.size()));
  std::uint64_t number = 0;
  const char* end = std::from_chars(text.data(), text.data() + text.size(), number).ptr;
  text.remove_prefix(static_cast<std::size_t>(end - text.data()));
  return number;
}

bool means_not_run(shoal_status status) {
  return status == SHOAL_STATUS_UNAVAILABLE || status == SHOAL_STATUS_OVERLOADED;
}

shoal_status status_of(const Result<engine::Reply>& reply) {
  if (reply) return reply.value().status;
  switch (reply.error().code) {
    case ErrorCode::unavailable:
      return SHOAL_STATUS_UNAVAILABLE;
    case ErrorCode::overloaded:
      return SHOAL_STATUS_OVERLOADED;
    case ErrorCode::unreachable:
      return SHOAL_STATUS_IN_DOUBT;
    case ErrorCode::deadline:
      return SHOAL_STATUS_DEADLINE;
    case ErrorCode::refused:
      return SHOAL_STATUS_DEAD_LETTER;
    default:
      return SHOAL_STATUS_FAILED;
  }
}

std::string times(std::size_t count) { return std::to_string(count) + " times"; }

}  // namespace

StepNumber PipelineOracle::add(Step step) {
  if (step.parent != 0) at(step.parent).step.children.push_back(seen_.size() + 1);
  seen_.push_back({std::move(step)});
  return seen_.size();
}

std::string PipelineOracle::name_of(StepNumber number) const {
  constexpr std::array causes = {"record ", "request ", "tell ", "ask ", "forward ", "on_reply "};
  const Step& step = at(number).step;
  std::string name = causes[static_cast<std::size_t>(step.cause)] + std::to_string(number);
  if (step.parent != 0) name += " of " + at(step.parent).step.entity;
  return name + " at " + step.entity;
}

void PipelineOracle::breach(const char* guarantee, StepNumber number, const std::string& what) const {
  options_.breach(guarantee + (": " + name_of(number)) + " " + what);
}

StepNumber PipelineOracle::answerer_of(StepNumber ask) const {
  while (at(ask).step.ending == Ending::forward) ask = at(ask).step.children.back();
  return ask;
}

StepNumber PipelineOracle::first_of(StepNumber number) const {
  while (at(number).step.cause == Cause::forward) number = at(number).step.parent;
  return number;
}

bool PipelineOracle::is_retried(StepNumber ask) const {
  const StepNumber asker = at(ask).step.parent;
  if (!options_.is_cluster && (asker == 0 || !at(asker).step.is_durable())) return false;
  for (; at(ask).step.is_durable(); ask = at(ask).step.children.back()) {
    if (at(ask).step.ending != Ending::forward) return true;
  }
  return false;
}

shoal_status PipelineOracle::expected_status(StepNumber ask) const {
  if (at(ask).step.is_down) return SHOAL_STATUS_DEADLINE;
  switch (at(answerer_of(ask)).step.ending) {
    case Ending::fail:
      return SHOAL_STATUS_FAILED;
    case Ending::refuse:
      return SHOAL_STATUS_DEAD_LETTER;
    case Ending::mute:
      return SHOAL_STATUS_NO_REPLY;
    default:
      return SHOAL_STATUS_OK;
  }
}

// --- What happens

void PipelineOracle::take_outcome(const Step& reply, std::string_view text) {
  if (reply.cause != Cause::reply) return;
  const auto status = static_cast<shoal_status>(take_number(text));
  at(reply.ask).outcomes.push_back({status, std::string(text.substr(1))});
}

void PipelineOracle::take_request_id(std::string_view text) {
  const StepNumber ask = first_of(take_number(text));
  at(ask).request_ids.emplace(text);
  if (asks_by_request_id_.emplace(text, ask).first->second != ask)
    breach(one_request_id, ask, "has the request id of another ask");
}

void PipelineOracle::logged(std::string_view turn) {
  if (turn.starts_with("id ")) return take_request_id(turn);
  Seen& seen = at(take_number(turn));
  take_number(turn);
  ++seen.turns;
  if (!seen.step.is_durable()) take_outcome(seen.step, turn);
}

void PipelineOracle::sunk(const SunkRecord& record) {
  if (record.reason) return take_letter(record);
  std::string_view text = record.value;
  const StepNumber number = take_number(text);
  const std::size_t place = take_number(text);
  Seen& seen = at(number);
  seen.is_emitted = true;
  if (seen.step.ending == Ending::fail) return breach(one_effect, number, "emits in a turn that fails");
  if (seen.step.is_durable() && seen.places.emplace(record.id, place).second) take_outcome(seen.step, text);
}

void PipelineOracle::take_letter(const SunkRecord& letter) {
  std::string_view value = letter.value;
  const StepNumber number = value.starts_with("{\"token") ? 0 : take_number(value);
  if (number == 0) return options_.breach(dead_letters + (": one has no step: " + *letter.reason));
  const Step& step = at(number).step;
  if (*letter.reason == "wrong record")
    return breach(ask_order, number, "does not have the record of its ask");
  if (step.cause == Cause::reply && !step.is_durable() && *letter.reason == engine::why_closing) {
    ++at(number).too_late;
    return;
  }
  if (step.ending != Ending::fail && step.ending != Ending::refuse)
    return breach(back_pressure, number, "is a dead letter: " + *letter.reason);
  const std::string sender = step.cause == Cause::tell ? at(step.parent).step.entity : "";
  if (letter.value.find(step.body) == std::string::npos || letter.entity != step.entity ||
      letter.sender != sender || letter.reason->find("told to") == std::string::npos)
    return breach(dead_letters, number, "has a letter without its body, entity, sender or reason");
  at(number).letters.insert(letter.id);
}

void PipelineOracle::ended(const Attempt& attempt, const Result<engine::Reply>& reply) {
  const shoal_status status = status_of(reply);
  Seen& seen = at(attempt.request);
  seen.outcomes.push_back({status, reply ? reply.value().body : ""});
  const bool may_fail =
      !attempt.is_steady || !is_retried(attempt.request) || seen.step.timeout_ms != unlimited_ms;
  const bool is_of_key = status == SHOAL_STATUS_IN_PROGRESS || status == SHOAL_STATUS_KEY_REUSED;
  // The smaller side of a split refuses requests.
  if (may_fail || status == expected_status(attempt.request) || status == SHOAL_STATUS_UNAVAILABLE ||
      (is_of_key && seen.step.has_key))
    return;
  breach(one_effect, attempt.request,
         "ends with status " + std::to_string(status) + (reply ? "" : ": " + reply.error().message));
}

void PipelineOracle::committed(StepNumber record) {
  if (!at(record).step.is_durable() && !is_safe(record))
    breach(safe_records, record, "is committed before what it has started is safe");
}

// --- The bounds

std::size_t PipelineOracle::effects(StepNumber number) const {
  const Seen& seen = at(number);
  if (seen.step.ending == Ending::fail) return 0;
  return seen.step.is_durable() ? seen.places.size() : seen.turns;
}

// Turns that have ended for good, also by a failure.
std::size_t PipelineOracle::completions(StepNumber number) const {
  const Seen& seen = at(number);
  if (!seen.step.is_durable()) return seen.turns;
  return seen.step.ending == Ending::fail ? seen.letters.size() : seen.places.size();
}

// The offset of a record waits for the step, and for what it sends.
bool PipelineOracle::holds_record(StepNumber number) const {
  while (at(number).step.cause == Cause::reply) number = at(number).step.parent;
  return at(number).step.cause == Cause::record && !at(number).step.is_durable();
}

bool PipelineOracle::is_kept(const Step& tell) const {
  return tell.cause == Cause::tell && !tell.is_durable() && at(tell.parent).step.is_durable();
}

bool PipelineOracle::is_reliable(const Step& tell) const {
  if (tell.cause != Cause::tell) return false;
  const Step& sender = at(tell.parent).step;
  return sender.is_durable() || (tell.is_durable() && (holds_record(tell.parent) || is_kept(sender)));
}

// Requires: it holds a record. Whether the turns of its tells were committed shows only in the end.
bool PipelineOracle::is_safe(StepNumber number) const {
  const Seen& seen = at(number);
  if (seen.step.ending == Ending::fail) return !seen.letters.empty();
  return seen.is_emitted && std::ranges::all_of(seen.step.children, [this](StepNumber child) {
           const Step& step = at(child).step;
           return step.cause == Cause::reply ? is_safe(child) : !is_reliable(step) || at(child).turns > 0;
         });
}

std::string PipelineOracle::unfinished(StepNumber number) const {
  const Seen& seen = at(number);
  const Step& step = seen.step;
  const auto lacks = [&](const char* guarantee, const char* what) {
    return guarantee + (": " + name_of(number)) + " " + what;
  };
  if (step.cause == Cause::record && effects(number) == 0) return lacks(safe_records, "has not run");
  if (step.parent == 0) return "";
  if (is_kept(step) && step.ending != Ending::fail && seen.turns > 0 && !seen.is_emitted)
    return lacks(back_pressure, "has lost its emit");
  const bool is_logged = at(step.parent).step.is_durable();
  const std::size_t sent = effects(step.parent);
  if (is_reliable(step)) {
    const std::size_t wanted = is_logged ? sent : std::min<std::size_t>(sent, 1);
    const bool has_letters = step.ending == Ending::fail || step.ending == Ending::refuse;
    if (has_letters && seen.turns > 0 && seen.letters.size() < wanted)
      return lacks(dead_letters, "has no dead letter");
    if (completions(number) < wanted) return lacks(is_logged ? back_pressure : safe_records, "is lost");
  }
  if (step.cause != Cause::reply) return "";
  if (is_logged && step.ending == Ending::fail && seen.turns > 0 && seen.letters.size() < sent)
    return lacks(dead_letters, "has no dead letter");
  // An ask that is abandoned, or ordered and cut off, has no `on_reply` if its record is read again.
  const bool is_read_again = (step.parallelism != 0 || has_abandoned_asks_) && holds_record(step.parent);
  const std::size_t replies = is_read_again ? std::min<std::size_t>(sent, 1) : sent;
  if ((is_logged || !has_crashes_) && completions(number) + seen.too_late < replies)
    return lacks(one_reply, "has not run");
  return "";
}

std::string PipelineOracle::unfinished() const {
  for (StepNumber number = 1; number <= seen_.size(); ++number) {
    if (std::string found = unfinished(number); !found.empty()) return found;
  }
  return "";
}

// Only a record without a log is read again. A client's repeat, or an attempt of a retrying ask, runs again
// where no log has its key.
void PipelineOracle::check_repeats(StepNumber number) const {
  const Step& step = at(number).step;
  const StepNumber first = first_of(number);
  std::size_t most = step.parent == 0 ? 1 : effects(step.parent);
  if (const std::size_t ids = at(number).request_ids.size(); ids > most)
    breach(one_request_id, number, "has " + std::to_string(ids) + " ids, and was committed " + times(most));
  if ((step.cause == Cause::record || at(first).step.retry_for_ms != 0) && !step.is_durable()) return;
  if (most > 0 && is_kept(step)) return;  // it runs again if its receiver's shard closes
  // A non-durable sender's tell is at-least-once: after a failover, its receiver may forget a silent sender.
  const bool has_silent_senders = has_crashes_ || has_pauses_;
  if (has_silent_senders && most > 0 && is_reliable(step) && !at(step.parent).step.is_durable()) return;
  if (at(first).step.has_key) most = most == 0 ? 0 : step.is_durable() ? 1 : at(first).attempts;
  const std::size_t count = completions(number);
  if (count > most) {
    breach(step.cause == Cause::reply ? one_reply : one_effect, number,
           "has run " + times(count) + ", and was sent " + times(most));
  }
  if (at(number).letters.size() > most && step.is_durable())
    breach(dead_letters, number, "has too many letters");
  if (step.rival != 0 && step.is_durable() && effects(number) + effects(step.rival) > 1)
    breach(one_effect, number, "has run beside another request with its key");
}

void PipelineOracle::check_outcomes(StepNumber ask) const {
  const Seen& seen = at(ask);
  const StepNumber answerer = answerer_of(ask);
  const Seen& last = at(answerer);
  const bool is_request = seen.step.cause == Cause::request;
  const bool is_retrying = seen.step.retry_for_ms != 0;
  const bool must_succeed =
      is_retrying || (!is_request && is_retried(ask) && seen.step.timeout_ms == unlimited_ms);
  std::size_t may_have_run = is_request ? seen.attempts : effects(seen.step.parent);
  std::size_t successes = 0;
  for (const auto& [status, reply] : seen.outcomes) {
    if (means_not_run(status) && may_have_run > 0) --may_have_run;
    if (status == expected_status(ask)) {
      ++successes;
    } else if (must_succeed && at(seen.step.parent).step.is_durable()) {
      breach(is_retrying ? retry_for : one_effect, ask, "ends with status " + std::to_string(status));
    }
    if (status != SHOAL_STATUS_OK || seen.step.wants_receipt) continue;
    std::string_view text = reply;
    const bool is_own = take_number(text) == answerer;
    const auto has_place = [place = take_number(text)](const auto& one) { return one.second == place; };
    const bool has_log = last.step.is_durable() && last.step.ending != Ending::read;
    if (!is_own || (has_log && std::ranges::none_of(last.places, has_place)))
      breach(one_reply, ask, "gets the reply " + reply + ", which no committed turn of it gave");
  }
  if (effects(ask) > may_have_run && (seen.step.is_durable() || !is_retrying))
    breach(honest_status, ask, "has run, and its status says that it has not");
  const bool has_effect =
      last.step.ending != Ending::read && last.step.ending != Ending::fail && !seen.step.is_down;
  if (has_effect && effects(answerer) < (is_request ? std::min<std::size_t>(successes, 1) : successes))
    breach(honest_status, ask, "is answered, and has not run");
  if (must_succeed && holds_record(seen.step.parent) && effects(seen.step.parent) > 0 && successes == 0)
    breach(safe_records, ask, "was cut off, and its record was not read again");
}

// The history has exactly the turns that have emitted, and the tells of a durable sender in their order.
void PipelineOracle::check_history(const std::string& entity, std::string_view history) const {
  std::map<std::string, std::pair<std::size_t, StepNumber>> last_tells;  // by sender
  std::size_t place = 0;
  while (const StepNumber number = take_number(history)) {
    const Step& step = at(number).step;
    const auto has_place = [wanted = ++place](const auto& one) { return one.second == wanted; };
    if (step.entity != entity || std::ranges::none_of(at(number).places, has_place))
      return breach(one_effect, number, "is in the history of " + entity + " without an emit");
    if (step.cause != Cause::tell || step.stashes || at(step.parent).places.size() != 1) continue;
    const std::pair rank{at(step.parent).places.begin()->second, number};
    if (std::exchange(last_tells[at(step.parent).step.entity], rank) > rank)
      return breach(back_pressure, number, "runs after a later tell of its sender");
  }
  std::size_t emits = 0;
  for (const Seen& seen : seen_) emits += seen.step.entity == entity ? seen.places.size() : 0;
  if (emits != place)
    options_.breach(one_effect + (": " + entity) + " has emitted for a turn that it has lost");
}

// A failed `on_reply` is not in the history, so its ask does not count against the parallelism here.
void PipelineOracle::check_ask_order(std::string_view history) const {
  std::deque<StepNumber> open;
  std::uint32_t parallelism = 0;
  while (const StepNumber number = take_number(history)) {
    const Step& step = at(number).step;
    if (step.cause == Cause::record && !open.empty() && open.size() >= parallelism)
      return breach(ask_order, number, "runs while " + std::to_string(open.size()) + " asks are open");
    if (step.parallelism != 0) {
      if (open.empty() || open.front() != number) return breach(ask_order, number, "runs out of order");
      open.pop_front();
    }
    for (const StepNumber child : step.children) {
      const Step& reply = at(child).step;
      if (reply.parallelism == 0) continue;
      parallelism = reply.parallelism;
      if (reply.ending != Ending::fail) open.push_back(child);
    }
  }
}

void PipelineOracle::check(const std::map<std::string, std::string>& histories) const {
  for (StepNumber number = 1; number <= seen_.size(); ++number) {
    check_repeats(number);
    const Cause cause = at(number).step.cause;
    if (cause == Cause::ask || cause == Cause::request) check_outcomes(number);
  }
  for (const auto& [entity, history] : histories) {
    check_history(entity, history);
    check_ask_order(history);
  }
}

}  // namespace shoal::sim::pipelines
