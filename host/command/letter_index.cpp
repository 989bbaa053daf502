#include "host/command/letter_index.hpp"

#include <algorithm>
#include <functional>
#include <numeric>
#include <tuple>
#include <utility>

namespace shoal::command {

using management::CauseCount;
using management::PendingLetter;

namespace {

// Further copies are left to the next scan, so that a letter always fits into a request.
constexpr std::size_t letter_places_bytes_max = 64 * 1024;

void widen_period(CauseCount& cause, std::int64_t time_ms) {
  cause.first_ms = std::min(cause.first_ms, time_ms);
  cause.last_ms = std::max(cause.last_ms, time_ms);
}

}  // namespace

Result<void> LetterIndex::add(management::PendingLetters page) {
  if (size() + page.letters.size() > letters_max) {
    return error(ErrorCode::refused, "more than {} dead letters match: select fewer with --type or --until",
                 letters_max);
  }
  for (const management::LetterCause& cause : page.causes)
    causes_.try_emplace(cause.cause, CauseCount{cause});
  for (PendingLetter& letter : page.letters) {
    if (const auto first = by_identity_.find(letter.identity); first != by_identity_.end()) {
      if (first->second->place.size() < letter_places_bytes_max) first->second->place += " " + letter.place;
      continue;
    }
    CauseCount& cause = causes_[letter.cause];
    ++cause.count;
    widen_period(cause, letter.time_ms);
    PendingLetter& added = letters_.emplace_back(std::move(letter));
    by_identity_.emplace(added.identity, &added);
  }
  return success();
}

std::vector<CauseCount> LetterIndex::causes() const {
  std::vector<CauseCount> all;
  for (const auto& [name, cause] : causes_) {
    if (cause.count > 0) all.push_back(cause);
  }
  std::ranges::stable_sort(all, std::greater(), &CauseCount::count);
  std::map<std::tuple<std::string, std::string, std::string>, CauseCount> others;
  for (; all.size() > causes_max; all.pop_back()) {
    const CauseCount& rare = all.back();
    CauseCount& group = others[{rare.type, rare.reason, rare.obstacle}];
    static_cast<management::LetterCause&>(group) = {
        "", rare.type, "", rare.reason, "(other errors)", rare.example_id, rare.example_error, rare.obstacle};
    group.count += rare.count;
    widen_period(group, rare.first_ms);
    widen_period(group, rare.last_ms);
  }
  for (const auto& [key, group] : others) all.push_back(group);
  return all;
}

std::vector<const PendingLetter*> LetterIndex::in_order() const {
  std::vector<const PendingLetter*> all;
  for (const PendingLetter& letter : letters_) all.push_back(&letter);
  std::ranges::stable_sort(all, {}, &PendingLetter::time_ms);
  // A receiver's letters only swap slots with each other, so a batch stays close together in the topics.
  std::vector<std::size_t> slots(all.size());
  std::iota(slots.begin(), slots.end(), 0);
  std::ranges::stable_sort(slots, {}, [&all](std::size_t slot) { return all[slot]->receiver; });
  std::ranges::stable_sort(all, {},
                           [](const PendingLetter* one) { return std::tie(one->receiver, one->order); });
  std::vector<const PendingLetter*> ordered(all.size());
  for (std::size_t i = 0; i < all.size(); ++i) ordered[slots[i]] = all[i];
  return ordered;
}

}  // namespace shoal::command
