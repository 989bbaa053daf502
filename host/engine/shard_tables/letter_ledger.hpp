#pragma once
// LetterLedger records which of a shard's dead letters have been issued, and which are settled (replayed or
// discarded). Nothing in it expires. It stores ranges of numbers, so its size depends on the gaps between
// settled letters, and not on their count.
//
// The object does no I/O. It is owned by the shard and used only on the shard's lane.

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "host/engine/shard_tables/letter_id.hpp"
#include "journal/record.hpp"

namespace shoal::engine {

// An upper bound on the size of a LetterMark in a log record.
inline constexpr std::size_t letter_mark_bytes = 32;

inline journal::LetterMark letter_mark(journal::LetterEvent event, const LetterId& id) {
  return {event, id.series, id.number, id.number};
}

class LetterLedger {
 public:
  static constexpr std::size_t ranges_max_default = std::size_t{1} << 21;

  explicit LetterLedger(std::size_t ranges_max = ranges_max_default) : ranges_max_(ranges_max) {}

  // Applying a mark twice has no further effect. A reset leaves the letters of other issuers settled.
  void apply(const journal::LetterMark& mark);
  bool has(journal::LetterEvent event, const LetterId& id) const;
  // A full ledger only accepts a letter that is adjacent to a settled one.
  bool can_settle(const LetterId& id) const;
  std::size_t ranges() const { return ranges_.size(); }
  void clear() { ranges_.clear(); }

  // A walk lists the ranges in steps, for a checkpoint. It covers at least what the ledger had at its start.
  void begin_walk() { walked_through_.emplace(); }
  bool is_walking() const { return walked_through_.has_value(); }
  std::vector<journal::LetterMark> walk(std::size_t marks_max);

 private:
  using Series = std::pair<journal::LetterEvent, std::uint64_t>;
  using Last = std::pair<Series, std::uint64_t>;

  std::size_t ranges_max_;
  // The first number of each range, by its last. A merge thus never moves a range behind a walk's position.
  std::map<Last, std::uint64_t> ranges_;
  std::optional<Last> walked_through_;
};

}  // namespace shoal::engine
