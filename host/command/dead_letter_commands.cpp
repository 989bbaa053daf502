// `shoal dead-letters` and its subcommands.

#include <algorithm>
#include <deque>
#include <iostream>
#include <set>

#include "host/command/arguments.hpp"
#include "host/command/command_line.hpp"
#include "host/command/command_options.hpp"
#include "host/command/letter_index.hpp"
#include "host/command/long_task.hpp"
#include "host/command/output/json_line.hpp"
#include "host/command/output/letter_text.hpp"
#include "host/command/pages.hpp"
#include "host/config/duration.hpp"
#include "host/config/timestamp.hpp"
#include "host/process/clock.hpp"

namespace shoal::command {
namespace {

using management::LetterFilter;
using SettleEndpoint = management::Endpoint<management::LetterBatch, management::SettledBatch>;

constexpr std::chrono::seconds letter_request_timeout{60};
constexpr std::size_t letter_batch_bytes = 768 * 1024;  // leaves a margin to the limit of a request's body
constexpr std::size_t letters_shown_default = 20;

Result<std::uint64_t> read_past_time(std::string_view text) {
  if (const auto time_ms = config::read_timestamp(text)) return static_cast<std::uint64_t>(*time_ms);
  const std::chrono::milliseconds now(process::unix_ms());
  if (const auto ago = config::read_duration(text, std::chrono::floor<std::chrono::days>(now)))
    return static_cast<std::uint64_t>((now - ago.value()).count());
  return error(ErrorCode::invalid_argument,
               "'{}' is neither a time such as 2026-03-01T00:00:00Z nor an age such as 12h", text);
}

// An empty argument, such as an unset shell variable, must not select everything.
const LetterFilter& add_letter_filter(const Command& command) {
  auto& filter = command.state<LetterFilter>();
  command.option("--type", filter.type, "Only those for this entity type").not_empty().form("TYPE");
  command.option("--id", filter.id, read_entity_id, "Only those for this entity").not_empty().form("ID");
  command.option("--reason", filter.reason, "Only those with this reason, such as turn_failed")
      .not_empty()
      .form("REASON");
  command.option("--cause", filter.cause, "Only those with this value in the list's column CAUSE")
      .not_empty()
      .form("CAUSE");
  command
      .option("--since", filter.since_ms, read_past_time,
              "Only those that failed at or after this time: 2026-03-01T00:00:00Z, or an age such as 12h")
      .form("TIME");
  command.option("--until", filter.until_ms, read_past_time, "Only those that failed before this time")
      .form("TIME");
  return filter;
}

// Passes each page to `take`, until that returns false.
template <class Scan, class Page, class Take>
Result<void> scan_letter_pages(LongTask& task, const management::Endpoint<Scan, Page>& endpoint, Scan scan,
                               const Take& take) {
  std::size_t pages = 0;
  for (std::deque<std::string> cursors{""}; !cursors.empty();) {
    scan.cursor = std::move(cursors.front());
    cursors.pop_front();
    SHOAL_TRY(page, task.call(endpoint, scan));
    cursors.insert(cursors.begin(), page.value.next.begin(), page.value.next.end());
    SHOAL_TRY(wants_more, take(std::move(page.value)));
    if (!wants_more) break;
    task.progress(fmt::format("scanning the dead letters: page {}", ++pages));
  }
  return success();
}

Result<void> index_letters(LongTask& task, const LetterFilter& filter, LetterIndex& index) {
  return scan_letter_pages(task, endpoints::scan_letters, {filter},
                           [&index](management::PendingLetters page) -> Result<bool> {
                             SHOAL_TRYV(index.add(std::move(page)));
                             return true;
                           });
}

Result<std::vector<management::CauseCount>> lost_causes(LongTask& task, const LetterFilter& filter) {
  SHOAL_TRY(recent, task.call(endpoints::list_dead_letters, {"0", management::page_limit_max}));
  if (const std::string text = unanswered_text(recent.value.unanswered); !text.empty()) report(text);
  LetterIndex index;
  for (const management::DeadLetter& one : recent.value.dead_letters) {
    const management::LetterFailure failure{one.type, one.id, one.message, one.reason, one.detail};
    if (one.is_stored || !matches(filter, failure, one.time_ms)) continue;
    const management::LetterCause cause = cause_of(failure);
    if (!filter.cause.empty() && filter.cause != cause.cause) continue;
    SHOAL_TRYV(index.add({{cause}, {{std::to_string(index.size()), cause.cause, "", one.time_ms}}}));
  }
  return index.causes();
}

template <class Document>
void print_letter_document(const Client& client, const Document& document, const std::string& text) {
  std::cout << client.in_format({text}, management::write_json(management::value_of(document))).page
            << std::flush;
}

void add_letter_list(const Command& command) {
  const LetterFilter& filter = add_letter_filter(command);
  const Client& client = add_client(command, letter_request_timeout);
  command.action([&]() -> Exit {
    LongTask task(client, client.timeout);
    LetterIndex index;
    SHOAL_TRYV(index_letters(task, filter, index));
    SHOAL_TRY(lost, lost_causes(task, filter));
    const management::LetterSummary summary{index.size(), index.causes(), std::move(lost)};
    print_letter_document(client, summary, letter_summary_text(summary));
    return process::exit_ok;
  });
}

// The right to read bodies is granted for each type, so they are requested by type.
Result<std::set<std::string>> types_with_letters(LongTask& task, const LetterFilter& filter) {
  if (!filter.type.empty()) return std::set{filter.type};
  LetterIndex index;
  SHOAL_TRYV(index_letters(task, filter, index));
  std::set<std::string> types;
  for (const management::CauseCount& cause : index.causes()) types.insert(cause.type);
  if (types.erase("") > 0) report("records that Shoal has not written are not shown: use a Kafka client");
  return types;
}

Exit show_letters(const Client& client, const LetterFilter& filter, std::size_t limit) {
  LongTask task(client, client.timeout);
  SHOAL_TRY(types, types_with_letters(task, filter));
  LetterIndex index;
  std::map<std::string, management::LetterBody> bodies;
  const auto take = [&](management::LetterBodies page) -> Result<bool> {
    for (management::LetterBody& letter : page.letters) {
      if (index.size() == limit) return false;
      SHOAL_TRYV(index.add({{}, {static_cast<const management::PendingLetter&>(letter)}}));
      letter.body = on_one_line(letter.body);
      bodies.try_emplace(letter.identity, letter);
    }
    return index.size() < limit;
  };
  management::LetterBodyScan scan{{filter}, limit};
  for (const std::string& type : types) {
    scan.type = type;
    if (index.size() < limit) SHOAL_TRYV(scan_letter_pages(task, endpoints::scan_letter_bodies, scan, take));
  }
  for (const management::PendingLetter* letter : index.in_order()) {
    const management::LetterBody& body = bodies.at(letter->identity);
    print_letter_document(client, body, letter_body_text(body));
  }
  if (index.size() == 0) report("no pending dead letter matches");
  if (index.size() == limit) report("there may be more: raise --limit, or add filters");
  return process::exit_ok;
}

void add_letter_show(const Command& command) {
  const LetterFilter& filter = add_letter_filter(command);
  auto& limit = command.state<std::size_t>() = letters_shown_default;
  command.number("--limit", limit, {1, management::page_limit_max}, "The maximum to show (default 20)");
  const Client& client = add_client(command, letter_request_timeout);
  command.action([&] { return show_letters(client, filter, limit); });
}

Result<void> settle_in_batches(LongTask& task, const SettleEndpoint& endpoint, const LetterFilter& filter,
                               const LetterIndex& index, management::LetterBatch batch,
                               management::SettledTotals& totals) {
  const auto letters = index.in_order();
  const std::string filters = management::write_json(management::value_of(management::LetterScan{filter}));
  for (auto next = letters.begin(); totals.remaining > 0;) {
    std::size_t bytes = 0;
    for (const std::string& places : batch.letters) bytes += places.size();
    while (next != letters.end() && bytes < letter_batch_bytes &&
           batch.letters.size() < management::letters_per_request_max)
      bytes += batch.letters.emplace_back((*next++)->place).size();
    batch.note = fmt::format("{} of {} that match {}", batch.letters.size(), letters.size(), filters);
    SHOAL_TRY(reply, task.call(endpoint, batch));
    std::vector<std::string> remaining;
    for (std::uint32_t at = 0; at < batch.letters.size(); ++at) {
      if (std::ranges::binary_search(reply.value.remaining, at)) remaining.push_back(batch.letters[at]);
    }
    totals.replayed += reply.value.replayed;
    totals.discarded += reply.value.discarded;
    totals.failed_again += reply.value.failed_again;
    totals.already_settled += reply.value.already_settled;
    totals.skipped += reply.value.skipped;
    totals.remaining -= batch.letters.size() - remaining.size();
    batch.letters = std::move(remaining);
    task.progress(settled_text(totals));
  }
  return success();
}

// The scan ends before the first replay, so a letter that fails again is left to the next run.
void add_letter_settling(const Command& command, const SettleEndpoint& endpoint, const std::string& verb) {
  const LetterFilter& filter = add_letter_filter(command);
  auto& is_confirmed = command.state<bool>();
  command.flag("--yes", is_confirmed, "Do it; by default, the matching dead letters are only listed");
  auto& allows_unsigned = command.state<bool>();
  if (&endpoint == &endpoints::replay_letters) {
    command.flag("--allow-unsigned", allows_unsigned,
                 "Also replay those marked `unsigned`, which any producer may have written");
  }
  const Client& client = add_client(command, letter_request_timeout);
  command.action([&, verb]() -> Exit {
    LongTask task(client, client.timeout);
    LetterIndex index;
    SHOAL_TRYV(index_letters(task, filter, index));
    if (!is_confirmed) {
      const management::LetterSummary summary{index.size(), index.causes()};
      print_letter_document(client, summary, letter_summary_text(summary));
      if (index.size() == 0) return process::exit_ok;
      return error(ErrorCode::failed, "nothing was changed: add --yes to {} these dead letters", verb);
    }
    task.set_resume_advice("run this command again to continue");
    management::SettledTotals totals{{}, index.size()};
    management::LetterBatch batch;
    if (allows_unsigned) batch.allows_unsigned = true;
    const Result<void> settled = settle_in_batches(task, endpoint, filter, index, batch, totals);
    print_letter_document(client, totals, settled_text(totals) + "\n");
    if (!settled) return settled.error();
    if (totals.skipped + totals.failed_again == 0) return process::exit_ok;
    return error(ErrorCode::failed,
                 "not all dead letters were processed: 'shoal dead-letters list' says why, and "
                 "'shoal dead-letters discard' gives them up");
  });
}

void add_recent_letters(const Command& command) {
  auto& query = command.state<management::DeadLetterQuery>();
  const Watch& follow = add_follow(command, query.limit);
  const Client& client = add_client(command);
  command.action([&] {
    return show_pages(client, endpoints::list_dead_letters, query, follow,
                      &management::DeadLetterList::dead_letters, dead_letter_text);
  });
}

}  // namespace

void add_dead_letter_commands(const Command& root) {
  const Command letters =
      root.add("dead-letters", "List, show, replay and discard the records and messages that have failed");
  add_letter_list(letters);
  add_letter_list(letters.add("list", "Count the pending dead letters by cause; `list` may be omitted"));
  add_letter_show(letters.add("show", "Show pending dead letters with their headers and bodies"));
  add_letter_settling(letters.add("replay", "Deliver pending dead letters to their receivers, in order"),
                      endpoints::replay_letters, "replay");
  add_letter_settling(letters.add("discard", "Give up pending dead letters, so that they are never replayed"),
                      endpoints::discard_letters, "discard");
  add_recent_letters(letters.add("recent", "Show the latest failures of all hosts, from their memory"));
}

}  // namespace shoal::command
