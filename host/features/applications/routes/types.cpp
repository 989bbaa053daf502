// The handlers for entity types.

#include "host/api/types.hpp"

#include "host/features/calls/routes/call_routes.hpp"
#include "host/http/call_openapi.hpp"

namespace shoal::management {
namespace {

Result<std::string> openapi_of_type(const DescribeType& describe_type, const std::string& name) {
  SHOAL_TRY(type, describe_type(name));
  return call_openapi_document(
      {name, std::move(type.version), {{name, std::move(type.messages)}}, std::move(type.schemas)});
}

}  // namespace

void add_type_routes(RouteTable& routes, const DescribeType& describe_type) {
  routes.begin_section(Section::types);
  routes.add(endpoints::list_messages, [&routes](const TypePath& path) -> Result<TypeMessages> {
    SHOAL_TRY(messages, routes.shards().messages(path.type));
    return TypeMessages{path.type, std::move(messages)};
  });
  routes.add_plain(endpoints::show_type_openapi, [describe_type](const TypePath& path,
                                                                 const RouteCall& call) {
    Result<std::string> document = openapi_of_type(describe_type, path.type);
    return document ? answer(json_response(200, std::move(document).value())) : call.refuse(document.error());
  });
}

}  // namespace shoal::management
