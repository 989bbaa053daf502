#pragma once
// ChangedIds collects the ids of the entities whose states a shard's log records change, so that the shard's
// indexes can follow. It sees every record that is appended or replayed, and no state changes without one.
// When it may have missed a change, or is full, it is *lost*, and the indexes have to be rebuilt.
//
// An instance is owned by the journal of a shard with indexes. [lane]

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "host/base/hash_index.hpp"
#include "journal/record.hpp"

namespace shoal::engine {

// An *id list* is a string of ids, each after its size.
void append_listed_id(std::string_view id, std::string& list);
// Returns the id at the offset `at`, and advances that.
std::string_view next_listed_id(std::string_view list, std::size_t& at);

class ChangedIds {
 public:
  // `bytes_max` bounds the size of `list`.
  explicit ChangedIds(std::size_t bytes_max) : bytes_max_(bytes_max) {}

  // Called when the store has opened. Its indexes reflect the log through this record, or are useless if 0.
  void resume(journal::Sequence through);
  // Called for each log record or fragment that a recovery reads, and then for each whole record.
  void read(journal::Sequence sequence);
  void replay(const journal::Record& record);
  // Called for each appended record, except for those that repeat data.
  void apply(const journal::RecordBody& body);
  void add(std::string_view id);

  // An id list without duplicates. `take` also empties it.
  const std::string& list() const { return list_; }
  std::string take();

  bool is_lost() const { return is_lost_; }
  void lose();
  // Called when a rebuild begins.
  void restart();
  // Increases at each of those two calls, after which the stored indexes may be incomplete.
  std::uint64_t resets() const { return resets_; }
  // Called when the shard has lost its log.
  void clear() { *this = ChangedIds(bytes_max_); }

 private:
  std::size_t bytes_max_;
  std::string list_;
  HashIndex<std::uint32_t> offsets_;  // into `list_`
  journal::Sequence resumed_;
  journal::Sequence covered_;  // no record up to this one has been missed
  std::uint64_t resets_ = 0;
  bool is_lost_ = false;
};

}  // namespace shoal::engine
