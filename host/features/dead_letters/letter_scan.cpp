#include "host/features/dead_letters/letter_scan.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <utility>

#include "host/api/body_codec.hpp"
#include "host/api/json_text.hpp"
#include "host/api/letter_causes.hpp"
#include "host/features/dead_letters/letter_access.hpp"
#include "host/features/dead_letters/letter_originals.hpp"
#include "host/features/dead_letters/letter_preparation.hpp"
#include "journal/crc32c.hpp"

namespace shoal::control {
namespace {

using engine::LetterOutcome;

constexpr std::size_t ranges_per_cursor = 64;  // so that a cursor fits into a request's header
constexpr std::array<std::string_view, 6> letter_kind_names{"record", "tell", "reply",
                                                            "emit",   "ask",  "reminder"};

// Gets a pending letter that matches the filters. It returns false to leave the letter to the next page.
using TakeLetter =
    std::function<bool(const engine::Letter&, management::PendingLetter, management::LetterCause)>;

// A check sends only a letter's id, so its outcome says nothing about the letter's content.
std::string_view obstacle_of(const engine::Letter& letter, LetterOutcome outcome,
                             const Result<engine::Catalogue::Entry>& type) {
  if (letter.type.empty()) return "foreign";
  if (letter.is_truncated) return "truncated";
  if (outcome == LetterOutcome::obsolete) return "obsolete";
  if (outcome == LetterOutcome::unknown_type) return "unknown_type";
  if (outcome == LetterOutcome::no_receiver) return "no_receiver";
  switch (letter.kind) {
    case engine::LetterKind::record:
    case engine::LetterKind::tell:
      return type && type.value().type->find_message(letter.message) == nullptr ? "unknown_message" : "";
    case engine::LetterKind::reply:
    case engine::LetterKind::emit:
      return "";
    default:
      return "no_receiver";
  }
}

management::LetterFailure failure_of_letter(const engine::Letter& letter, std::string_view obstacle) {
  return {letter.type, letter.entity, letter.message, letter.reason, letter.error, obstacle};
}

management::PendingLetter pending_letter(const engine::Letter& letter, const LetterPlace& place) {
  // The orders from before and after a type became durable cannot be compared.
  const std::string receiver = fmt::format("{}/{}/{}", letter.id.is_logged(), letter.type, letter.entity);
  return {.identity = letter.type.empty() ? place.text() : text_of(letter.id),
          .place = place.text(),
          .time_ms = letter.record.timestamp_ms,
          .receiver = journal::crc32c(receiver),
          .order = fmt::format("{:016x}{:016x}", letter.order.step, letter.order.index)};
}

std::vector<std::string> cursors_of(const std::vector<LetterRanges>& stores) {
  std::vector<std::string> cursors;
  for (const LetterRanges& store : stores) {
    LetterRanges part{store.store};
    for (const LetterRanges::Range& range : store.ranges) {
      if (range.begin < range.end) part.ranges.push_back(range);
      if (part.ranges.size() == ranges_per_cursor)
        cursors.push_back(std::exchange(part, {store.store}).text());
    }
    if (!part.ranges.empty()) cursors.push_back(part.text());
  }
  return cursors;
}

// A shard without a log may settle a letter after its replay has timed out, and forgets that when it closes.
// Such a letter counts as pending until the settled topic has it, or its sender's log has dropped it.
void mark_late_letters(LetterAccess& access, const std::vector<engine::Letter>& letters,
                       const std::vector<LetterPlace>& places, std::vector<engine::LetterResult>& results) {
  const auto is_late = [](const engine::LetterResult& result) {
    return result.outcome == LetterOutcome::settled && !result.is_durable;
  };
  std::vector<SettledLetter> marks;
  std::int64_t newest_ms = 0;
  for (std::size_t i = 0; i < places.size(); ++i) {
    if (!is_late(results[i])) continue;
    marks.push_back({places[i], letters[i].id});
    newest_ms = std::max(newest_ms, letters[i].record.timestamp_ms);
  }
  if (!access.mark_settled(marks, newest_ms))
    std::ranges::replace_if(results, is_late, engine::LetterResult{LetterOutcome::pending});
}

// Returns the cursors that follow the page.
Result<std::vector<std::string>> scan_page(const LetterParts& parts, const management::LetterScan& scan,
                                           const TakeLetter& take) {
  LetterAccess access(parts);
  if (scan.cursor.empty()) {
    SHOAL_TRY(stores, access.extents(scan.type));
    return cursors_of(stores);
  }
  SHOAL_TRY(cursor, LetterRanges::parse(scan.cursor));
  const auto letters = std::make_shared<std::vector<engine::Letter>>();
  std::vector<LetterPlace> places;
  std::size_t bytes = 0;
  const auto read = access.read(cursor, [&](LetterPlace place, std::optional<kafka::RecordCopy> record) {
    if (places.size() == management::letters_per_request_max || bytes >= letter_request_bytes) return false;
    if (!record) return true;
    engine::Letter letter = access.parse(std::move(*record), place);
    if (!matches(scan, failure_of_letter(letter, ""), letter.record.timestamp_ms)) return true;
    bytes += letter_bytes(letter.record);
    letters->push_back(std::move(letter));
    places.push_back(std::move(place));
    return true;
  });
  if (!read) {
    // A closed shard does not prevent the scan if only a former application can have left letters in it.
    if (!cursor.is_log() || access.retains(cursor.log_type())) return read.error();
    for (LetterRanges::Range& range : cursor.ranges) range.begin = range.end;
  }
  SHOAL_TRY(results, access.deliver(engine::LetterAction::check, letters));
  mark_late_letters(access, *letters, places, results);
  SHOAL_TRYV(find_originals(
      access, *letters, [](engine::Letter& letter, const shoal_record&) { letter.is_truncated = false; }));
  std::map<std::string, Result<engine::Catalogue::Entry>> types;
  for (std::size_t i = 0; i < places.size(); ++i) {
    const engine::Letter& letter = (*letters)[i];
    if (results[i].outcome == LetterOutcome::retry) return access.unanswered(letter);
    if (results[i].outcome == LetterOutcome::settled) continue;
    if (results[i].outcome == LetterOutcome::no_receiver && is_unaddressed(access.config(), letter))
      results[i].outcome = LetterOutcome::pending;
    if (!types.contains(letter.type)) types.emplace(letter.type, parts.find_type(letter.type));
    std::string_view obstacle = obstacle_of(letter, results[i].outcome, types.at(letter.type));
    if (obstacle.empty() && access.needs_consent(letter, places[i])) obstacle = "unsigned";
    auto cause = cause_of(failure_of_letter(letter, obstacle));
    if (!scan.cause.empty() && cause.cause != scan.cause) continue;
    management::PendingLetter pending = pending_letter(letter, places[i]);
    pending.cause = cause.cause;
    if (take(letter, std::move(pending), std::move(cause))) continue;
    const auto range = std::ranges::find(cursor.ranges, places[i].partition, &LetterRanges::Range::partition);
    range->begin = std::min(range->begin, places[i].offset);
  }
  return cursors_of({cursor});
}

// Bytes that the codec cannot decode are shown as they are, since that may be why they have failed.
std::string letter_json(const std::optional<std::string>& bytes, shoal_codec codec) {
  if (!bytes) return "null";
  auto json = management::to_json(*bytes, codec);
  if (bytes->empty() || !json || !management::check_json(json.value(), management::json_depth_max / 2))
    json = management::to_json(*bytes, SHOAL_CODEC_BYTES);
  return json ? std::move(json).value() : "null";
}

}  // namespace

Result<management::PendingLetters> scan_letters(const LetterParts& parts,
                                                const management::LetterScan& scan) {
  management::PendingLetters page;
  std::set<std::string> causes;
  const auto take = [&](const engine::Letter&, management::PendingLetter letter,
                        management::LetterCause cause) {
    if (causes.insert(cause.cause).second) page.causes.push_back(std::move(cause));
    page.letters.push_back(std::move(letter));
    return true;
  };
  SHOAL_TRY(next, scan_page(parts, scan, take));
  page.next = std::move(next);
  return page;
}

Result<management::LetterBodies> scan_letter_bodies(const LetterParts& parts,
                                                    const management::LetterBodyScan& scan) {
  SHOAL_ASSERT(!scan.type.empty());  // the filter is what limits a caller to the type that it may read
  management::LetterBodies page;
  const auto type = parts.find_type(scan.type);
  const auto take = [&](const engine::Letter& letter, management::PendingLetter pending,
                        const management::LetterCause& cause) {
    if (page.letters.size() == scan.limit) return false;
    page.letters.push_back({std::move(pending), letter.type, letter.entity, letter.message,
                            management::name_of(letter_kind_names, letter.kind), letter.reason, letter.error,
                            cause.obstacle});
    for (const auto& [name, value] : letter.record.headers)
      page.letters.back().headers.push_back({name, letter_json(value, SHOAL_CODEC_BYTES)});
    const modules::MessageType* message = type ? type.value().type->find_message(letter.message) : nullptr;
    page.letters.back().body =
        letter_json(letter.record.value, message == nullptr ? shoal_codec{SHOAL_CODEC_JSON} : message->codec);
    return true;
  };
  SHOAL_TRY(next, scan_page(parts, scan, take));
  page.next = std::move(next);
  return page;
}

}  // namespace shoal::control
