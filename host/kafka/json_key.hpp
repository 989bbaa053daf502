#pragma once
// Derives an entity id from a key that is JSON, or that a format has converted to JSON. [any-thread]

#include <string>
#include <string_view>

namespace shoal::kafka {

// Sets `id` to the key's string, number or boolean. The values of an object, at any depth, are joined with
// "/"; if there are several, "/" and "%" in them become %2F and %25. The "schema" of Kafka Connect's envelope
// is skipped. The id is empty if there is no value, or if one is null.
// Returns false if the key is not JSON, or has an array.
bool id_of_json_key(std::string_view json, std::string& id);

}  // namespace shoal::kafka
