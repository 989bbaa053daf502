#pragma once
// ShardIndex builds and maintains one shard's indexes in the state store. It works in *cycles*, each of which
// takes the shard's ChangedIds, describes those entities, and rewrites the entries that differ. A build only
// adds all ids to the changed ones. ../README.md explains why the result is never stale. [lane]

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "host/engine/context/lane_context.hpp"
#include "host/features/inspection/lane/entity_reader.hpp"

namespace shoal::engine {

class ShardIndex {
 public:
  // An index with a longer list of stale ids is *behind*, and serves no query.
  static constexpr std::size_t stale_bytes_max = 512 * 1024;
  // With more entities that have no lasting description, the index is *abandoned* until the module is
  // replaced or the shard is reopened.
  static constexpr std::size_t unsettled_max = 1'024;

  bool is_abandoned() const { return unsettled_.size() > unsettled_max; }

  // Brings this object up to date with the shard's ownership and module. The functions below require that it
  // has just returned true, which means that the index can be maintained.
  bool follow(Shard& shard, const TypePolicy& policy);

  // Returns an id list of the entities whose entries may be wrong or missing, or nullopt if the index cannot
  // serve queries now. An id may be repeated.
  std::optional<std::string> stale_ids(const Shard& shard) const;
  bool is_building() const { return built_.has_value(); }
  bool is_behind(const Shard& shard) const;
  bool has_work(const Shard& shard) const;
  // Returns `ended` when there is nothing to do before a later tick.
  ScanStep step(LaneContext& ctx, Shard& shard, const TypePolicy& policy);

 private:
  ScanStep begin_cycle(LaneContext& ctx, Shard& shard);
  void update(Shard& shard, const TypePolicy& policy, const EntityReader::Position& at,
              std::optional<EntityReader::Line>& line);
  void put(std::string key, std::optional<std::string> value = {});
  void submit(Shard& shard);

  std::optional<std::uint64_t> ownership_;
  std::uint32_t attempt_ = 0;  // of the Generations
  std::uint32_t replacements_ = 0;
  journal::IndexMark mark_;                      // its `through` is where the last cycle began
  std::optional<EntityReader::Position> built_;  // where the build continues
  std::size_t built_bytes_ = 0;                  // of the ids that it has added since the last cycle
  std::int64_t next_cycle_ns_ = 0;
  bool is_in_cycle_ = false;
  std::string ids_;          // the cycle's id list
  std::size_t next_ = 0;     // the offset of the first id that has not been described
  std::size_t written_ = 0;  // and of the first whose entries the store may lack
  // The entities that had no lasting description. Each cycle tries them again.
  std::set<std::string> unsettled_;
  EntityReader reader_{EntityReader::Wants::stored_states};
  std::vector<journal::RowWrite> rows_;
  std::size_t row_bytes_ = 0;
};

}  // namespace shoal::engine
