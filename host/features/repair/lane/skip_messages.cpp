#include "host/features/repair/lane/skip_messages.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <utility>

#include "host/engine/inputs/reliable_tells.hpp"
#include "host/engine/outputs/record_holds.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::engine {

namespace {

// The letter is the emit of a turn that runs no entity's code.
DeadLetterEmits& begin_letter(const SkipScope& scope) {
  scope.shard.begin(scope.ctx.turn, {});
  return scope.shard.journal()->dead_letters();
}

bool names_ask(const BlockageName& name, std::uint64_t number) {
  return name.kind == BlockageName::Kind::ask ? number == name.number : number <= name.number;
}

std::string why_retried(const OpenAsks::Retrying& ask) {
  return ask.last_error.empty() ? "no attempt has failed yet" : "the last error was: " + ask.last_error;
}

void log_ask_letter(SkipScope& scope, const Ask& ask, std::string_view error) {
  ShardJournal& journal = *scope.shard.journal();
  const Envelope& message = ask.retry->message.at(0);
  const kafka::RecordCopy content = kafka::copy_of(to_bytes(ask.asker_id), message.body(), {}, -1);
  DeadLetterRecord letter(content,
                          scope.cause(error, fmt::format("{}/ask/{}", journal.emits().log_name(), ask.cause),
                                      {journal.appended(), 0}));
  const Catalogue::Entry* receiver = scope.ctx.catalogue.find(message.type());
  letter.add_text(letter_header::asked_type, receiver == nullptr ? "?" : receiver->type->name);
  letter.add_header(letter_header::asked_id, message.id());
  if (const auto* known = receiver == nullptr ? nullptr : receiver->type->find_any_message(message.message()))
    letter.add_header(letter_header::message, known->name);
  scope.report(letter.copy());
  begin_letter(scope).add_skipped(scope.ctx.turn, letter);
  journal.flush();
}

// Acknowledgements are cumulative, so only a window's first tell can be given up.
bool is_undeliverable(const SkipScope& scope, const TellWindows::Window& window) {
  return window.first < window.undeliverable_below && !window.queue.empty() &&
         find_receivable(scope.ctx.catalogue, scope.outflow.messages().remote(), scope.shard, window,
                         window.queue.at(0)) == nullptr;
}

bool names_window(const SkipScope& scope, const BlockageName& name, const TellWindows::Window& window) {
  return receiver_of(scope.shard, window) == name.subject && window.undeliverable_us <= name.number &&
         window.first < window.undeliverable_below && !window.queue.empty();
}

std::string why_undeliverable(const SkipScope& scope, const TellWindows::Window& window) {
  return fmt::format("type {} is not open, is no longer durable, or has no message '{}'",
                     receiver_of(scope.shard, window), window.queue.at(0).message);
}

// The tell counts as acknowledged. Its receiver learns of the gap from the next tell (see
// TellMark::first_pending).
void skip_first_tell(SkipScope& scope, const TellTarget& target, const TellWindows::Window& window) {
  const StoredTell tell = window.queue.at(0);
  TellMark mark = mark_of(scope.shard, window, window.first);
  EnvelopeBuffer envelope;
  const std::string error = why_undeliverable(scope, window);
  const std::string identity =
      fmt::format("{}/{}/{}/{}/{}", scope.shard.type().log_name, scope.shard.id().value, window.type,
                  window.shard.value, window.began_ms);
  DeadLetterRecord::Cause cause =
      scope.cause(error, identity, {static_cast<std::uint64_t>(window.began_ms), window.first});
  cause.message = tell.message;
  // The acknowledgement may be logged after the letter, so the id must be the same after a crash.
  cause.stamp.id.number = window.first;
  if (scope.shard.is_durable()) cause.stamp.id = cause.stamp.id.issued_by(scope.shard.id().value);
  const Envelope& sent = envelope.add(parts_of(window, tell, mark));
  std::optional<ForwardedRecord> forwarded;
  if (sent.is_forward()) forwarded.emplace(to_view(sent.body()));
  DeadLetterRecord letter(forwarded ? Input::of(sent, forwarded->record()) : Input::of(sent), cause);
  const Catalogue::Entry* receiver =
      scope.ctx.catalogue.find(journal::type_number(receiver_of(scope.shard, window)));
  letter.add_header(letter_header::entity_type, receiver == nullptr ? window.type : receiver->type->name);
  scope.report(letter.copy());
  std::uint32_t holds = 0;
  if (scope.shard.is_durable()) {
    begin_letter(scope).add_skipped(scope.ctx.turn, letter, &sent);
    scope.shard.requests().letters().issue(cause.stamp.id);
  } else if (const auto output = scope.letter_output()) {
    holds = scope.ctx.outbox().add(letter.to(*output, window.queue.cause(0))) ? 1 : 0;
  }
  ++mark.number;
  mark.again = true;
  mark.distance = window.distance;
  scope.shard.tells().windows().acknowledge(
      target, mark, scope.ctx.turn.steady_now_ns(),
      [&](std::uint64_t tag) { release_message(scope.ctx, tag, holds); });
}

}  // namespace

// An issue names only the oldest ask, unless the shard has stopped consuming.
void find_asks(const SkipScope& scope, BlockageSearch search, std::vector<Blockage>& found) {
  if (!scope.shard.is_durable()) return;
  const OpenAsks& log = scope.shard.journal()->asks();
  if (log.retrying().empty()) return;
  const auto& [first, oldest] = *log.retrying().begin();
  const BlockageName all{BlockageName::Kind::asks, scope.shard.id(), log.retrying().rbegin()->first};
  if (search == BlockageSearch::for_issues) {
    const std::chrono::milliseconds age(scope.ctx.turn.abi()->now_ns / ns_per_ms - oldest.asked_ms);
    if (oldest.last_error.empty() || (age < scope.ctx.options.progress_warning && !log.is_blocked())) return;
    const bool is_paused =
        rule_for(scope.shard.blockers<Work::record>().first()).bottleneck == Bottleneck::receiver;
    return found.push_back({is_paused ? all : BlockageName{BlockageName::Kind::ask, scope.shard.id(), first},
                            why_retried(oldest)});
  }
  std::size_t failing = 0;
  for (const auto& [number, ask] : log.retrying()) {
    if (ask.last_error.empty()) continue;
    found.push_back({{BlockageName::Kind::ask, scope.shard.id(), number}, why_retried(ask)});
    if (++failing == shard_blockages_max) break;
  }
  if (failing > 1) found.push_back({all, why_retried(oldest)});
}

// An ask stays in the log until its `on_reply` has run.
SkipProgress inspect_asks(const SkipScope& scope, const BlockageName& name) {
  SkipProgress progress;
  if (!scope.shard.is_durable()) return progress;
  for (const auto& [number, ask] : scope.shard.journal()->asks().retrying()) {
    if (names_ask(name, number) && progress.remaining++ == 0) progress.cause = why_retried(ask);
  }
  return progress;
}

void skip_asks(SkipScope& scope, const BlockageName& name) {
  ShardJournal* journal = scope.shard.journal();
  if (journal == nullptr) return;
  AskTable& table = scope.outflow.messages().asks();
  std::map<std::uint64_t, ReplyAddress> named;
  for (std::uint32_t slot = 0; slot < table.slot_count(); ++slot) {
    const Ask* ask = table.find(table.in_slot(slot));
    if (ask != nullptr && ask->is_retrying() && ask->asker.type == scope.shard.type_number() &&
        ask->asker.shard == scope.shard.id() && ask->ownership == journal->ownership() &&
        names_ask(name, ask->cause))
      named.emplace(ask->cause, table.in_slot(slot));
  }
  for (const auto& [number, address] : named) {
    const auto logged = journal->asks().retrying().find(number);
    if (logged == journal->asks().retrying().end() || logged->second.last_error.empty()) continue;
    const Ask& ask = *table.find(address);
    if (scope.outflow.must_release() ||
        !scope.admit(scope.letter_output(), ask.retry->message.at(0).body().size))
      return;
    const std::string error = "an operator has cancelled the ask; " + why_retried(logged->second);
    log_ask_letter(scope, ask, error);
    scope.replies.cancel(address, error);
  }
}

void find_tells(const SkipScope& scope, BlockageSearch search, std::vector<Blockage>& found) {
  if (scope.shard.tells().windows().size() == 0) return;
  std::map<std::string_view, Blockage> by_type;
  for (const auto& [target, window] : scope.shard.tells().windows().all()) {
    if (!is_undeliverable(scope, window)) continue;
    Blockage& one = by_type[receiver_of(scope.shard, window)];
    one.name = {BlockageName::Kind::tells, scope.shard.id(),
                std::max(one.name.number, window.undeliverable_us), receiver_of(scope.shard, window)};
    const std::chrono::nanoseconds waited(scope.ctx.turn.steady_now_ns() - window.moved_ns);
    if (one.cause.empty() && (search == BlockageSearch::all || waited >= scope.ctx.options.progress_warning))
      one.cause = why_undeliverable(scope, window);
  }
  for (auto& [type, one] : by_type) {
    if (!one.cause.empty()) found.push_back(std::move(one));
  }
}

SkipProgress inspect_tells(const SkipScope& scope, const BlockageName& name) {
  SkipProgress progress;
  for (const auto& [target, window] : scope.shard.tells().windows().all()) {
    if (!names_window(scope, name, window)) continue;
    progress.remaining += window.undeliverable_below - window.first;
    progress.cause = is_undeliverable(scope, window) ? why_undeliverable(scope, window)
                                                     : "an earlier tell is not acknowledged yet";
  }
  return progress;
}

// A log record has space for at least one window's acknowledgement, so a tell ends in the record of its
// letter.
void skip_tells(SkipScope& scope, const BlockageName& name) {
  ShardJournal* journal = scope.shard.journal();
  if (journal != nullptr) journal->flush_acknowledgements();
  for (const auto& [target, window] : scope.shard.tells().windows().all()) {
    while (names_window(scope, name, window) && is_undeliverable(scope, window) &&
           !scope.outflow.must_release() &&
           (journal == nullptr || window.queue.is_logged_by(0, journal->committed())) &&
           scope.admit(scope.letter_output(), window.queue.encoded(0, 1).size()))
      skip_first_tell(scope, target, window);
    if (journal != nullptr) journal->flush_acknowledgements();
  }
}

}  // namespace shoal::engine
