#include "host/management/api/parameters.hpp"

namespace shoal::management {

void add_type(Fields& fields, std::string& type) {
  fields.add("type", type, "The entity type.").identifies("entity type");
}

void add_limit(Fields& fields, std::size_t& limit) {
  fields.add("limit", limit, "The maximum number of items to return.").range(1, page_limit_max).optional();
}

void describe(Fields& fields, TypePath& path) { add_type(fields, path.type); }

void describe(Fields& fields, EntityPath& path) {
  add_type(fields, path.type);
  fields.add("id", path.id, "The entity's id, percent-encoded as one segment.")
      .range(1, SHOAL_ENTITY_ID_BYTES_MAX);
}

void describe(Fields& fields, PageQuery& query) {
  fields.add("after", query.after, "Start after this number. By default, the latest items are returned.")
      .optional();
  add_limit(fields, query.limit);
}

}  // namespace shoal::management
