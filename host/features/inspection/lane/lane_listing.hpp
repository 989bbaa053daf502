#pragma once
// LaneListing fills a page from some shards of one lane, in small steps. It scans a shard, or reads its index
// and checks each hit. ../README.md describes both.
//
//   step … ─► (needs_store) read_store ─► step … ─► page
//
// One thread uses the object at a time.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "host/api/listing_page.hpp"
#include "host/features/inspection/lane/entity_scan.hpp"
#include "host/features/inspection/lane/index_range.hpp"
#include "host/features/inspection/lane/index_run.hpp"

namespace shoal::engine {

class LaneListing {
 public:
  // Requires: `shards` is sorted, and has none before the query's cursor, whose `shard_count` is set.
  LaneListing(std::shared_ptr<const management::ListingQuery> query, TypeNumber type,
              const std::vector<ShardId>& shards);

  // Fails like EntityScan::step and ListingQuery::match, and with `refused` if it takes too long. [lane]
  Result<ScanStep> step(LaneContext& ctx, IndexRun& indexes);
  // The shard whose store has to be read before the next step, if any.
  std::optional<journal::LogShard> needs_store() const;
  // Blocks on the disk, so a lane must not call it.
  Result<void> read_store(journal::StateStore& store) { return scan_->read_store(store); }

  // Returns the shards that the page depends on, or fails if one has been reopened or has lost its store.
  // [lane]
  Result<std::vector<Shard*>> visited(LaneContext& ctx) const;
  management::ListingPage& page() { return page_; }

 private:
  using Cursor = management::ListingCursor;

  struct Source {
    ShardId shard;
    std::uint64_t ownership = 0;
    std::optional<std::uint64_t> index_resets{};  // unset if the shard is scanned
    std::optional<IndexRange> range{};            // the entries that have not been read
  };
  struct Hit {
    std::size_t source = 0;
    bool is_last_read = false;  // further entries of the source follow it
  };

  Cursor cursor_of(std::size_t source, EntityScan::Position position, std::string value = {}) const;
  Result<Shard*> find(LaneContext& ctx, const Source& source) const;
  bool ends_before(const Cursor& at, const Turn& turn);
  Result<ScanStep> open_next(LaneContext& ctx, IndexRun& indexes);
  Result<ScanStep> step_scan(LaneContext& ctx);
  bool read_entries(Shard& shard, std::size_t source);
  Result<ScanStep> step_unsorted(LaneContext& ctx);
  Result<ScanStep> step_hits(LaneContext& ctx);
  Result<ScanStep> check(Shard& shard, const Turn& turn, std::size_t source, const EntityScan::Position& at);
  Result<void> add(std::size_t source, EntityScan::Line line);

  const std::shared_ptr<const management::ListingQuery> query_;
  const TypeNumber type_;
  std::vector<Source> sources_;
  std::size_t opened_ = 0;
  std::optional<std::int64_t> began_ns_;
  std::optional<std::int64_t> ends_ns_;  // unset until the page has advanced
  management::ListingPage page_{*query_};

  // The following members concern the shard that was opened last.
  std::optional<EntityScan::Position> scan_from_;
  std::optional<EntityScan> scan_;
  std::size_t scan_limit_ = 64;
  std::deque<EntityScan::Line> scanned_;
  std::string unsorted_;  // an id list of candidates whose place in the order has yet to be found
  std::size_t next_unsorted_ = 0;

  std::map<Cursor, Hit, management::ListingPage::Order> hits_;
  EntityReader reader_{EntityReader::Wants::stored_states};
};

}  // namespace shoal::engine
