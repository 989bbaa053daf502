#pragma once
// This file declares the request parameters that several HTTP endpoints share.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include "host/management/api/endpoint.hpp"
#include "shoal/abi/entity.h"

namespace shoal::management {

inline constexpr std::size_t page_limit_default = 100;
inline constexpr std::size_t page_limit_max = 10'000;

inline void add_type(Fields& fields, std::string& type) {
  fields.add("type", type, "The entity type.").identifies("entity type");
}

inline void add_limit(Fields& fields, std::size_t& limit) {
  fields.add("limit", limit, "The maximum number of items to return.").range(1, page_limit_max).optional();
}

struct TypePath {
  std::string type;
};

inline void describe(Fields& fields, TypePath& path) { add_type(fields, path.type); }

struct EntityPath {
  std::string type;
  std::string id;
};

inline void describe(Fields& fields, EntityPath& path) {
  add_type(fields, path.type);
  fields.add("id", path.id, "The entity's id, percent-encoded as one segment.")
      .range(1, SHOAL_ENTITY_ID_BYTES_MAX);
}

// Requests one page of a sequence of numbered items.
struct PageQuery {
  std::optional<std::uint64_t> after;
  std::size_t limit = page_limit_default;
};

inline void describe(Fields& fields, PageQuery& query) {
  fields.add("after", query.after, "Start after this number. By default, the latest items are returned.")
      .optional();
  add_limit(fields, query.limit);
}

template <class Page>
void add_page_position(Fields& fields, Page& page) {
  fields.add("last", page.last, "Pass this as `after` to get the next page.");
  fields.add("missed", page.missed, "How many items after `after` are no longer retained.");
}

}  // namespace shoal::management
