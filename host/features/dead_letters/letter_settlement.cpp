#include "host/features/dead_letters/letter_settlement.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <span>
#include <utility>

#include "host/features/dead_letters/letter_access.hpp"
#include "host/features/dead_letters/letter_originals.hpp"
#include "host/features/dead_letters/letter_preparation.hpp"
#include "host/process/clock.hpp"

namespace shoal::control {
namespace {

using engine::LetterAction;
using engine::LetterOutcome;

constexpr std::size_t originals_per_request_max = 4;  // each may have many megabytes

struct NamedLetter {
  std::vector<LetterPlace> copies;  // only the first one is read
  std::optional<kafka::RecordCopy> record{};
  bool is_read = false;
  bool is_expired = false;
};

Result<std::vector<NamedLetter>> parse_letter_batch(const management::LetterBatch& batch) {
  if (batch.letters.size() > management::letters_per_request_max)
    return error(ErrorCode::invalid_argument, "a batch has at most {} letters",
                 management::letters_per_request_max);
  std::vector<NamedLetter> named;
  for (const std::string_view places : batch.letters) {
    named.emplace_back();
    for (std::size_t begin = 0, end = 0; end != std::string_view::npos; begin = end + 1) {
      end = places.find(' ', begin);
      SHOAL_TRY(place, LetterPlace::parse(places.substr(begin, end - begin)));
      named.back().copies.push_back(std::move(place));
    }
  }
  return named;
}

// Returns how many letters at the front have been read within the limits of a request.
Result<std::size_t> read_named_letters(LetterAccess& access, std::span<NamedLetter> named) {
  std::map<LetterPlace, NamedLetter*> wanted;
  std::vector<LetterPlace> places;
  for (NamedLetter& letter : named) {
    places.push_back(letter.copies.front());
    if (!wanted.emplace(places.back(), &letter).second)
      return error(ErrorCode::invalid_argument, "the batch names {} twice", places.back().text());
  }
  std::size_t bytes = 0;
  const auto take = [&](const LetterPlace& place, std::optional<kafka::RecordCopy> record) {
    if (bytes >= 2 * letter_request_bytes) return false;
    if (const auto found = wanted.find(place); found != wanted.end()) {
      bytes += record ? letter_bytes(*record) : 0;
      found->second->record = std::move(record);
      found->second->is_read = true;
      wanted.erase(found);
    }
    return true;
  };
  for (LetterRanges& ranges : ranges_of(std::move(places), Gaps::include)) {
    SHOAL_TRYV(access.read(ranges, take));
    // A letter is gone once it is settled, but a topic with a retention may also have let it expire.
    std::optional<bool> may_expire = ranges.is_log() ? std::optional(false) : std::nullopt;
    for (const LetterRanges::Range& range : ranges.ranges) {
      const auto end = wanted.lower_bound({ranges.store, range.partition, range.begin});
      for (auto gone = wanted.lower_bound({ranges.store, range.partition, 0}); gone != end; ++gone) {
        if (!may_expire) {
          SHOAL_TRY(retention, access.topics().retention(ranges.store));
          may_expire = retention.has_value();
        }
        gone->second->is_read = true;
        gone->second->is_expired = *may_expire;
      }
    }
  }
  return static_cast<std::size_t>(std::ranges::find(named, false, &NamedLetter::is_read) - named.begin());
}

// Cuts `named` to a prefix that has been read. A single letter always fits.
Result<void> read_letter_prefix(LetterAccess& access, std::vector<NamedLetter>& named) {
  for (;;) {
    SHOAL_TRY(count, read_named_letters(access, named));
    const std::size_t quarter = (named.size() + 3) / 4;
    named.resize(std::max(count, quarter));
    if (count >= quarter) return success();
    for (NamedLetter& letter : named) letter = {std::move(letter.copies)};
  }
}

// A missing right to create the settled topic must show before anything is replayed.
bool replay_needs_marks(const LetterParts& parts, const std::vector<engine::Letter>& letters,
                        const std::vector<NamedLetter>& named) {
  const auto is_in_log = [](const NamedLetter& one) {
    return one.copies.front().store.starts_with(log_store_prefix);
  };
  if (std::ranges::all_of(named, is_in_log)) return false;
  std::set<std::string> types;
  for (const engine::Letter& letter : letters) types.insert(letter.type);
  return std::ranges::any_of(types, [&parts](const std::string& name) {
    const auto type = parts.find_type(name);
    return type && !type.value().is_durable;
  });
}

// Returns true if the letter is settled, but no log of its receiver remembers that.
bool count_letter(management::SettledCounts& counts, LetterAction action, const engine::LetterResult& result,
                  const engine::Letter& letter, const LetterPlace& place) {
  if (result.outcome == LetterOutcome::done) {
    ++(action == LetterAction::replay ? counts.replayed : counts.discarded);
  } else if (result.outcome == LetterOutcome::failed_again) {
    ++counts.failed_again;
  } else if (result.outcome == LetterOutcome::settled) {
    ++counts.already_settled;
  } else {
    const bool is_discarded =
        action == LetterAction::discard && place.store != std::string(log_store_prefix) + letter.type;
    ++(is_discarded ? counts.discarded : counts.skipped);
    return is_discarded;
  }
  return !result.is_durable;
}

Error why_unsettled(const LetterAccess& access, LetterAction action, const engine::Letter& letter) {
  Error cause = access.unanswered(letter);
  if (action != LetterAction::discard) return cause;
  return error(cause.code,
               "{}. Dead letters that an earlier replay has queued at a blocked entity cannot be discarded, "
               "and run when it continues: take them out with 'shoal skip {}' first",
               cause.message, letter.type);
}

}  // namespace

Result<management::SettledBatch> settle_letters(const LetterParts& parts, LetterAction action,
                                                const management::LetterBatch& batch) {
  LetterAccess access(parts);
  SHOAL_TRY(named, parse_letter_batch(batch));
  SHOAL_TRYV(read_letter_prefix(access, named));
  management::SettledBatch settled;
  const auto letters = std::make_shared<std::vector<engine::Letter>>();
  std::vector<std::uint32_t> indexes;
  std::size_t originals = 0;
  for (std::uint32_t index = 0; index < named.size(); ++index) {
    if (!named[index].record) {
      ++(named[index].is_expired ? settled.skipped : settled.already_settled);
      continue;
    }
    const LetterPlace& place = named[index].copies.front();
    engine::Letter& letter = letters->emplace_back(access.parse(std::move(*named[index].record), place));
    indexes.push_back(index);
    if (action != LetterAction::replay) continue;
    if (batch.allows_unsigned.value_or(false)) letter.is_unsigned = false;
    if (access.needs_consent(letter, place)) letter = {};  // it is skipped, like a foreign record
    if (names_original(access.config(), letter) && ++originals == originals_per_request_max)
      named.resize(index + 1);
  }
  if (action == LetterAction::replay) SHOAL_TRYV(find_originals(access, *letters, restore_letter));
  std::set<std::size_t> unaddressed;
  for (std::size_t i = 0; i < letters->size(); ++i) {
    if (is_unaddressed(access.config(), (*letters)[i])) unaddressed.insert(i);
  }
  if (!unaddressed.empty() || replay_needs_marks(parts, *letters, named))
    SHOAL_TRYV(access.topics().prepare_marks());
  if (action == LetterAction::replay) SHOAL_TRYV(prepare_letters(parts, access, *letters));
  SHOAL_TRY(results, access.deliver(action, letters));
  for (const std::size_t i : unaddressed) results[i].is_durable = false;  // a scan needs the mark
  std::vector<SettledLetter> marks;
  std::int64_t newest_ms = process::unix_ms();
  for (std::size_t i = 0; i < results.size(); ++i) {
    const std::vector<LetterPlace>& copies = named[indexes[i]].copies;
    if (results[i].outcome == LetterOutcome::retry) {
      settled.remaining.push_back(indexes[i]);
    } else if (count_letter(settled, action, results[i], (*letters)[i], copies.front())) {
      for (const LetterPlace& place : copies) marks.push_back({place, (*letters)[i].id});
      newest_ms = std::max(newest_ms, (*letters)[i].record.timestamp_ms);
    }
  }
  SHOAL_TRYV(access.mark_settled(marks, newest_ms));
  parts.on_settled();
  if (!named.empty() && settled.remaining.size() == named.size())
    return why_unsettled(access, action, letters->front());
  for (auto index = static_cast<std::uint32_t>(named.size()); index < batch.letters.size(); ++index)
    settled.remaining.push_back(index);
  return settled;
}

}  // namespace shoal::control
