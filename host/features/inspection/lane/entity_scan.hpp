#pragma once
// EntityScan collects one page of a shard's entities, in small steps and without activating any of them.
// ../listing.md explains the order, and why the memory is scanned before the state store.
//
//   step … ─► (needs_store) read_store ─► step … ─► take_lines
//
// One thread uses the object at a time.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>

#include "host/api/listing.hpp"
#include "host/engine/entities/shard.hpp"
#include "journal/state_store.hpp"

namespace shoal::engine {

class EntityScan {
 public:
  using Position = management::ListingPosition;

  // A pass ends with the line that reaches this size.
  static constexpr std::size_t page_bytes = 1024 * 1024;

  // An entity, or one of its rows.
  struct Line {
    enum class Kind : std::uint8_t { bare, described, failed };

    Position at;
    Kind kind = Kind::bare;
    std::string text{};  // the module's description, which is not validated; or why there is none
    std::uint32_t state_version = 0;
  };
  enum class Step : std::uint8_t { worked, waits, ended };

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
  // These two functions return false if the entity has to be visited again later.
  bool visit_entity(Shard& shard, const Turn& turn, const Candidate& candidate);
  bool visit_in_pool(Shard& shard, const Turn& turn, const Position& at, std::uint32_t state_version);
  bool gives_up(const Turn& turn, const Position& at, const char* why);
  void visit_row(Shard& shard, const Position& at);
  void advance(const Shard& shard);
  void add(Line line);
  void add(const Position& at, Result<std::string> description, std::uint32_t state_version);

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
  std::optional<std::int64_t> waits_since_ns_;
  // Receives a description from the pool of a blocking type. Null unless one has been requested.
  std::shared_ptr<std::optional<Result<std::string>>> from_pool_;
};

}  // namespace shoal::engine
