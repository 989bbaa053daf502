#pragma once
// ListingQuery is a parsed request for a page of a listing, and ListingPage collects the lines of that page.
// Each lane fills a page from its own shards, and the pages of all lanes and hosts are then merged.

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "host/api/conditions.hpp"
#include "host/api/listing.hpp"

namespace shoal::management {

struct ListingQuery {
  bool is_ordered() const { return !request.order.empty(); }
  // Returns the `value` of a matching state's cursor, or nullopt. Fails with `invalid_argument` if
  // `is_unchecked` and the query does not fit the state. Requires: the state is valid JSON.
  Result<std::optional<std::string>> match(std::string_view state) const;
  // Returns an object with the request's fields. Requires: likewise.
  std::string select(std::string_view state) const;

  ListingRequest request;
  ListingCursor from{};
  std::vector<Condition> conditions{};
  std::map<std::string, ValueKind> declared{};  // of the compared fields
  bool is_unchecked = false;                    // the module does not declare the state's fields
};

// Fails with `invalid_argument`.
Result<ListingQuery> read_listing_query(ListingRequest request);

// A page has all lines from the query's cursor up to its `end`. It lowers the end as needed to stay within
// the request's limit and about `bytes_max`. The class is not thread-safe.
class ListingPage {
 public:
  static constexpr std::size_t bytes_max = 1024 * 1024;

  // When counting, a line has no text, and stands for all that a shard adds to the page.
  struct Line {
    std::string text{};
    std::uint64_t entities = 0;
    std::uint64_t errors = 0;
  };
  struct Order {
    bool operator()(const ListingCursor& a, const ListingCursor& b) const;
    bool is_descending = false;
  };

  // `query` must outlive this object.
  explicit ListingPage(const ListingQuery& query);

  // Whether the position is between the cursor and the end.
  bool covers(const ListingCursor& at) const;
  // Ignores a second line of an entity, whose place in an order may change while the page is filled.
  void add(ListingCursor at, Line line);
  void end_at(const ListingCursor& at);
  void merge(ListingPage other);

  // Whether nothing from `at` on is worth looking for.
  bool is_full_before(const ListingCursor& at) const;
  const std::optional<ListingCursor>& end() const { return end_; }
  std::uint64_t entities() const { return entities_; }
  // The share of the limits that the lines have used up. The page is full from 1 on.
  double fill() const;

  // Returns JSON Lines, with a ListingTrailer.
  std::string write() const;
  // The form in which a member sends its page (see host/http/WIRE.md).
  std::string encode() const;
  Result<void> decode(std::string_view text);

  std::string index;         // the field whose index has served a shard
  bool has_scanned = false;  // some shard was not served by it

 private:
  const ListingQuery* query_;
  std::map<ListingCursor, Line, Order> lines_;
  std::set<std::string> ids_;  // of the lines, if the query is ordered
  std::optional<ListingCursor> end_;
  std::uint64_t entities_ = 0;
  std::size_t bytes_ = 0;
};

}  // namespace shoal::management
