#pragma once
// EntityScan collects one page of a shard's entities, in small steps and without activating any of them.
// ../README.md explains the order, and why the memory is scanned before the state store.
//
//   step … ─► (needs_store) read_store ─► step … ─► take_lines
//
// One thread uses the object at a time.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "host/engine/context/lane_context.hpp"
#include "host/features/inspection/lane/entity_reader.hpp"

namespace shoal::engine {

class EntityScan {
 public:
  using Position = management::ListingPosition;

  // A pass ends with the line that reaches this size.
  static constexpr std::size_t page_bytes = 1024 * 1024;

  using Line = EntityReader::Line;
  using Step = ScanStep;

  // The request's conditions are not evaluated.
  EntityScan(management::ListingRequest request, Position from);

  // Gathers a few hundred ids, or visits one entity or row. Fails with `unavailable` if the shard is null, is
  // not open, has been reopened or has lost its store, and with `refused` if states are wanted but cannot be
  // described. [lane]
  Result<Step> step(Shard* shard, const Turn& turn);

  // Whether the pass that has ended must be followed by `read_store` and further steps.
  bool needs_store() const { return store_shard_.has_value(); }
  // Blocks on the disk, so a lane must not call it.
  Result<void> read_store(journal::StateStore& store);

  // Returns the page in order, with at most the request's `limit` of entities.
  std::deque<Line> take_lines();
  // Where the next page begins. Requires: `take_lines` was called.
  const Position& end() const { return end_; }

 private:
  struct Candidate {
    Position at;
    std::optional<journal::ReadState> stored{};
  };
  // What the pass over the memory, or over the states from the store, has done.
  struct Pass {
    std::optional<std::int64_t> began_ns{};
    std::size_t entities = 0;
    std::size_t bytes = 0;
  };

  Result<void> begin(Shard& shard);
  bool is_full(const Turn& turn) const;
  Result<Step> end_pass(Shard& shard);
  void gather(Shard& shard);
  void visit_row(Shard& shard, const Position& at);
  void advance(const Shard& shard);
  void add(Line line);
  bool lists_rows(const Shard& shard) const {
    return request_.has_states && !request_.reads_fields() && shard.is_durable();
  }

  const management::ListingRequest request_;
  const Position from_;
  Position end_;                // only moves towards `from_`
  std::uint64_t gathered_tag_;  // the ids in memory with lower tags have become candidates
  std::optional<std::uint64_t> ownership_;
  std::deque<Candidate> candidates_;
  Pass pass_;
  std::deque<Line> lines_;
  std::optional<std::size_t> memory_lines_;  // set when the first pass has ended
  std::optional<journal::LogShard> store_shard_;
  EntityReader reader_;
};

// Whether the shard, which may be null, can be listed; and the error if not.
inline bool is_listable(const Shard* shard) {
  return shard != nullptr && shard->is_open() && !shard->is_closing();
}
Error not_listable(const std::string& type);
// Changes when the shard is reopened.
inline std::uint64_t ownership_of(const Shard& shard) {
  return shard.is_durable() ? shard.journal()->ownership() : 0;
}

// Appends the ids of at most 256 entities from `from` on, and advances that. Returns true at the end of the
// shard. It waits for the store, and fails like EntityScan::step. [lane]
Result<bool> next_ids(Shard& shard, LaneContext& ctx, EntityScan::Position& from,
                      std::vector<std::string>& ids);

}  // namespace shoal::engine
