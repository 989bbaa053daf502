#include "host/features/dead_letters/letter_trimming.hpp"

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "host/api/pending_letters.hpp"

namespace shoal::control {
namespace {

// An operator can discard the letters of another application that shares the topic. A log confirms the
// letters that it has issued. The consumer group also tells apart applications without a log, and a copy that
// was imported from a backup.
bool is_own_letter(const config::Config& config, const engine::Letter& letter,
                   const engine::LetterResult& confirmed) {
  using enum engine::LetterOutcome;
  if (confirmed.outcome != settled && confirmed.outcome != pending && confirmed.outcome != no_receiver)
    return false;
  if (letter.id.is_logged() && !confirmed.is_durable) return false;
  const auto group = letter.header(engine::letter_header::source_group);
  if (!group) return letter.id.is_logged() || letter.id.issuer().has_value();
  const config::Source* source = source_of_letter(config, letter);
  return source != nullptr && source->group == *group;
}

struct TrimmingPage {
  std::shared_ptr<std::vector<engine::Letter>> letters = std::make_shared<std::vector<engine::Letter>>();
  std::vector<std::pair<LetterPlace, LetterTopics::Marked>> places{};
};

// Reads up to `count_max` letters of each range. Only their ids and headers are needed.
Result<TrimmingPage> read_trimming_page(LetterAccess& access, LetterRanges& ranges, std::size_t count_max) {
  TrimmingPage page;
  std::map<std::int32_t, std::size_t> counts;
  std::size_t bytes = 0;
  const auto take = [&](LetterPlace place, kafka::RecordCopy record, LetterTopics::Marked marked) {
    if (counts[place.partition]++ >= count_max || page.places.size() == management::letters_per_request_max ||
        bytes >= letter_request_bytes)
      return false;
    record.value.reset();
    bytes += letter_bytes(record);
    page.letters->push_back(access.parse(std::move(record), place));
    page.places.emplace_back(std::move(place), marked);
    return true;
  };
  SHOAL_TRYV(access.topics().read_all(ranges, take));
  return page;
}

}  // namespace

// The first page has one letter of each partition, because that letter is usually pending.
Result<SettledPrefixes> find_settled_prefixes(const LetterParts& parts, LetterAccess& access,
                                              LetterRanges extent) {
  SettledPrefixes prefixes;
  for (std::size_t count_max = 1; !extent.ranges.empty() && !*parts.is_stopping; count_max = SIZE_MAX) {
    SHOAL_TRY(page, read_trimming_page(access, extent, count_max));
    SHOAL_TRY(checked, access.deliver(engine::LetterAction::check, page.letters));
    SHOAL_TRY(confirmed, access.deliver(engine::LetterAction::confirm, page.letters));
    std::set<std::int32_t> ended;
    for (std::size_t i = 0; i < page.places.size(); ++i) {
      const auto& [place, marked] = page.places[i];
      const engine::Letter& letter = (*page.letters)[i];
      if (ended.contains(place.partition)) continue;
      if (checked[i].outcome == engine::LetterOutcome::retry ||
          confirmed[i].outcome == engine::LetterOutcome::retry)
        return access.unanswered(letter);
      const bool is_in_log = checked[i].outcome == engine::LetterOutcome::settled && checked[i].is_durable;
      if (marked == LetterTopics::Marked::no && !is_in_log) {
        ended.insert(place.partition);
        continue;
      }
      const Partition partition{place.partition};
      const bool is_own =
          !prefixes.doubtful.contains(partition) && is_own_letter(access.config(), letter, confirmed[i]);
      (is_own ? prefixes.own : prefixes.doubtful)[partition] = Offset{place.offset + 1};
    }
    std::erase_if(extent.ranges, [&ended](const LetterRanges::Range& range) {
      return range.begin >= range.end || ended.contains(range.partition);
    });
  }
  return prefixes;
}

}  // namespace shoal::control
