#pragma once
// These functions read an entity's state, rows and history for the management API.
// `done` is called once, on the shard's lane. [lane]

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "host/engine/outputs/commit_wait.hpp"

namespace shoal::engine {

// Passes the state of an active entity to `done` as one JSON value. For a durable entity, the call waits
// until that state is committed. If `stored` is not null, that stored state of a durable entity is described
// instead.
// Errors: not_found if the entity is not active, unavailable if `shard` is null or does not own its log, and
// overloaded if the lane has no capacity.
void describe_entity(LaneContext& ctx, Outflow& outflow, Shard* shard, std::string_view id, OnDescribed done,
                     const journal::ReadState* stored = nullptr);

// Returns the module's description of the row, or an empty string if it has none.
std::string describe_row(const Shard& shard, const Row& row);

struct RowQuery {
  std::string entity;
  std::string from;  // the first key
  std::size_t limit = 0;
};
struct RowPage {
  struct Item {
    std::string key;
    std::size_t value_bytes = 0;
    std::string json;  // empty if the module cannot describe the row
  };
  std::vector<Item> rows;
  std::string next;  // the key at which the next page begins; empty on the last page
};
using OnRows = std::function<void(Result<RowPage>)>;
// Lists some rows of an entity, active or not, and waits until they are committed. The errors are those of
// `describe_entity`, and refused if the type is not durable.
void list_rows(LaneContext& ctx, Outflow& outflow, Shard* shard, const RowQuery& query, OnRows done);

// Returns the ids of the entities whose objects or states are in memory. An id may be repeated.
// Requires: the shard is durable.
std::vector<std::string> ids_in_memory(Shard& shard);

// Calls `visit(tag, id)` for the entities in the range that have rows or reminders, possibly twice. It stops
// early enough not to delay the lane, and returns the end of the tags that it has covered. It may also visit
// some entities beyond that end. Requires: the shard is durable.
std::uint64_t for_each_id_with_rows(Shard& shard, TagRange range,
                                    const std::function<void(std::uint64_t, std::string_view)>& visit);
// Fails with unavailable if the shard's state store has failed, so that earlier reads may have missed data.
Result<void> check_store(const Shard& shard);

struct EntityCopy {
  std::optional<journal::ReadState> state;                  // a revision of 0 means that the entity is erased
  bool is_in_store = false;                                 // only the state store can have the state
  std::vector<std::pair<std::string, std::string>> rows{};  // ordered by key
  std::size_t row_bytes = 0;
  std::int64_t alarm_ms = no_event_time;
};
// Copies an entity, active or not, including uncommitted changes. Returns nullopt if `shard` is null, not
// open or of a blocking type, and if the entity is parked, cannot be saved or exceeds `bytes_max`.
std::optional<EntityCopy> copy_entity(LaneContext& ctx, Shard* shard, std::string_view id,
                                      std::size_t bytes_max);

// Reads an entity's committed log records from its shard's log.
// Errors: unavailable if `shard` is null or does not own its log, and overloaded if too many reads are in
// progress.
void read_history(LaneContext& ctx, const Shard* shard, journal::EntityRecords::Wanted wanted,
                  const LogReads::Done& done);

}  // namespace shoal::engine
