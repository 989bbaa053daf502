#pragma once
// LetterIndex collects the pages of a scan of dead letters. It removes copies, counts the causes, and
// restores the original order, none of which is possible within one page. It takes about 350 bytes for each
// letter, and does no I/O.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "host/api/letter_causes.hpp"

namespace shoal::command {

class LetterIndex {
 public:
  static constexpr std::size_t letters_max = 5'000'000;
  static constexpr std::size_t causes_max = 50;

  // Fails with `refused` beyond `letters_max`.
  Result<void> add(management::PendingLetters page);
  std::size_t size() const { return letters_.size(); }

  // Returns the `causes_max` most frequent causes. The others follow as one group for each type, reason and
  // obstacle, without an identifier.
  std::vector<management::CauseCount> causes() const;
  // Returns the letters oldest first, except that each receiver's letters are in their original order. A
  // `place` lists the places of all copies. The pointers are valid as long as this object.
  std::vector<const management::PendingLetter*> in_order() const;

 private:
  std::deque<management::PendingLetter> letters_;
  std::unordered_map<std::string_view, management::PendingLetter*> by_identity_;
  std::map<std::string, management::CauseCount> causes_;
};

}  // namespace shoal::command
