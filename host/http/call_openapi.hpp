#pragma once
// call_openapi_document generates the OpenAPI 3.1 document with which applications call entities. It has one
// operation for each message, specialized from the endpoint `call_entity`. [any-thread]

#include <string>
#include <vector>

#include "host/api/types.hpp"
#include "shoal/base/result.hpp"

namespace shoal::management {

// Entity types of one module.
struct CallInterface {
  std::string title;
  std::string version;
  std::vector<TypeMessages> types;  // the names of types and messages must be valid and distinct
  std::string schemas;              // the module's untrusted `shoal.schema/1` document; may be empty
};

// The document contains only the definitions that its operations use. Fails with `failed` if the schemas
// violate the format or the limits in sdk/ABI.md.
Result<std::string> call_openapi_document(const CallInterface& api);

}  // namespace shoal::management
