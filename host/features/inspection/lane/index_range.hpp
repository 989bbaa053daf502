#pragma once
// These functions encode the entries of an index, as specified in journal/FORMAT.md, and choose the entries
// that a query has to read. They are pure.

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "host/api/listing_page.hpp"
#include "journal/state_store.hpp"

namespace shoal::engine {

// `value` is a management::sort_key.
std::string index_entry_key(std::string_view field, std::string_view value,
                            const management::ListingPosition& entity);
// The reverse of that. Only `value` and `position` are set.
management::ListingCursor read_index_entry(std::string_view key);

struct IndexRange {
  // How the order of the entries relates to that of the query.
  enum class Order : std::uint8_t {
    same,
    other_field,  // all entries have to be checked for each page
    // The query has the order of a listing, which repeats and misses no entity. An entry that moves between
    // two reads could be missed, so the index is of use only if one read returns the whole range.
    unstable,
  };

  std::string field;
  Order order = Order::same;
  journal::RowScan entries{};  // the range may be empty or inverted
};

// Prefers the first equality on an indexed field, then the order, and then the first range. The result holds
// for the given shard. Returns nullopt if no index helps.
std::optional<IndexRange> choose_index(const management::ListingQuery& query,
                                       std::span<const std::string> indexes, ShardId shard);

}  // namespace shoal::engine
