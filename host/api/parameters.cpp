#include "host/api/parameters.hpp"

namespace shoal::management {

void add_type(Fields& fields, std::string& type) {
  fields.add("type", type, "The entity type.").identifies("entity type");
}

void add_limit(Fields& fields, std::size_t& limit) {
  fields.add("limit", limit, "The maximum number of items to return.").range(1, page_limit_max).optional();
}

void add_author(Fields& fields, std::string& author) {
  fields.add("author", author, "Who makes the change, for the history. A token's name takes precedence.")
      .range(1, 256)
      .optional();
}

bool is_sha256(std::string_view text) {
  return text.size() == 64 && text.find_first_not_of("0123456789abcdef") == std::string_view::npos;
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
