#include "host/engine/inputs/kept_windows.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <string>

#include "host/engine/inputs/reliable_tells.hpp"
#include "host/engine/outputs/durable_batches.hpp"
#include "host/engine/turns/dead_letter_record.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::engine {

namespace {

// A log record takes about this much of the readdressed tells, or a single larger one.
constexpr std::size_t readdressed_bytes_at_once = 8 * 1024;

// The letter is the emit of a turn that runs no entity's code.
void log_tell_letter(LaneContext& ctx, const Shard& shard, const TellWindows::Window& window,
                     const TellFailure& failure) {
  const StoredTell tell = window.queue.at(0);
  const TellMark mark = mark_of(shard, window, window.first);
  EnvelopeBuffer envelope;
  const Envelope& sent = envelope.add(parts_of(window, tell, mark));
  shard.begin(ctx.turn, {});
  ShardLetters& letters = shard.requests().letters();
  const LetterId id = letters.next_id().issued_by(shard.id().value);
  DeadLetterRecord letter(Input::of(sent), {.type = shard.generations().old_type(),
                                            .reason = failure.reason,
                                            .error = failure.error,
                                            .stamp = {id, ctx.next_letter_order()},
                                            .message = tell.message,
                                            .sender_type = shard.type().name,
                                            .secret = ctx.options.letter_secret});
  letter.add_header(letter_header::entity_type, ctx.catalogue.at(sent.type()).type->name);
  letter.add_header(letter_header::module, failure.module);
  shard.journal()->dead_letters().add_skipped(ctx.turn, letter, &sent);
  letters.issue(id);
}

// Any shard makes a dead letter of a tell whose id the type no longer accepts.
ShardId receiving_shard(Placement& placement, std::string_view id) {
  return placement.accepts(id) ? placement.place(to_bytes(id)) : ShardId{0};
}

}  // namespace

bool holds_kept_tells(const Catalogue& catalogue, const TellWindows::Window& window) {
  const Catalogue::Entry* receiver =
      window.forwards() ? nullptr : catalogue.find(journal::type_number(window.type));
  return receiver != nullptr && !receiver->is_durable;
}

bool awaits_kept_tells(const Catalogue& catalogue, const Shard& shard) {
  const TellWindows& windows = shard.tells().windows();
  return windows.size() > 0 && std::ranges::any_of(windows.all(), [&catalogue](const auto& one) {
           return !one.second.queue.empty() && holds_kept_tells(catalogue, one.second);
         });
}

// A log record has space for at least one window's acknowledgement, so a tell ends in the record of its
// letter.
void log_failed_tells(LaneContext& ctx, Shard& shard, const TellTarget& target, std::string_view body,
                      TellMark& acknowledgement) {
  const auto failures = decode_tell_failures(body);
  if (!failures || !shard.is_durable()) {
    acknowledgement.number = 0;
    return;
  }
  ShardJournal& journal = *shard.journal();
  const auto acknowledge_below = [&](std::uint64_t number) {
    TellMark part = acknowledgement;
    part.number = number;
    part.again = false;
    return shard.tells().windows().acknowledge(target, part, ctx.turn.steady_now_ns());
  };
  TellWindows::Window* written = nullptr;
  for (const TellFailure& failure : *failures) {
    if (failure.number >= acknowledgement.number) break;
    TellWindows::Window* window = acknowledge_below(failure.number);
    if (window != nullptr && window->first > failure.number) continue;
    if (window == nullptr || window->queue.empty() || !window->queue.is_logged_by(0, UINT64_MAX) ||
        window->source_at(window->first).source != acknowledgement.source || !shard.may<Work::upkeep>() ||
        journal.are_letters_full() || journal.are_outputs_stalled()) {
      acknowledgement.number = failure.number;
      acknowledgement.again = false;
      break;
    }
    if (written != nullptr && ctx.held.open().outputs.bytes() >= release_bytes) {
      acknowledgement.number = failure.number;
      acknowledgement.again = true;
      break;
    }
    if (written == nullptr) journal.flush_acknowledgements();
    written = window;
    log_tell_letter(ctx, shard, *window, failure);
    acknowledge_below(failure.number + 1);
  }
  if (written == nullptr) return;
  journal.flush_acknowledgements();
  written->resendable_from = journal.appended();
}

bool is_misaddressed(Placement& placement, const TellWindows::Window& window, std::string_view id) {
  if (!placement.accepts(id)) return window.shard != ShardId{0};
  return window.shard.value >= placement.shard_count() || !placement.admits(to_bytes(id), window.shard);
}

// The receiver has taken none of the window's tells under its present placement, because it takes them in
// order. Each tell is staged before it is acknowledged, so no crash can lose it.
void readdress_tells(LaneContext& ctx, Shard& shard, const TellTarget& target,
                     const TellWindows::Window& window) {
  const Catalogue::Entry* receiver = ctx.catalogue.find(journal::type_number(window.type));
  if (receiver == nullptr || window.queue.empty() ||
      !is_misaddressed(*receiver->placement, window, window.queue.at(0).id))
    return;
  spdlog::info("type {} shard {}: {} tells for shard {} of type {} go to the type's new shards",
               shard.type().name, shard.id().value, window.queue.size(), window.shard.value,
               receiver->type->name);
  ShardJournal& journal = *shard.journal();
  ShardTells& tells = shard.tells();
  journal.flush_acknowledgements();
  TellWindows::Window* changed = nullptr;
  for (std::size_t left = window.queue.size(); left > 0; --left) {
    const std::string encoded(window.queue.encoded(0, 1));  // the tell may return to this queue
    if (tells.staged_bytes() + encoded.size() > readdressed_bytes_at_once) journal.flush_acknowledgements();
    journal::FieldReader fields(encoded);
    const StoredTell tell = journal::read_tell(fields);
    tells.collect_readdressed(ctx.turn, window.type, receiving_shard(*receiver->placement, tell.id), tell);
    const TellMark moved{.source = window.source_at(window.first).source, .number = window.first + 1};
    changed = tells.windows().acknowledge(target, moved, ctx.turn.steady_now_ns());
  }
  journal.flush_acknowledgements();
  if (changed != nullptr) changed->resendable_from = journal.appended();
}

}  // namespace shoal::engine
