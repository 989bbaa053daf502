#pragma once
// The schema in which a sink writes its keys or its values: its schema file, or the newest of its subject.

#include <string>
#include <vector>

#include "key_fields.hpp"
#include "registry_api.hpp"
#include "settings.hpp"
#include "shoal/format_input.hpp"

namespace shoal::registry {

struct SinkSchema {
  RegisteredSchema schema;
  std::vector<int> indexes{};  // of the Protobuf message
  std::string prefix{};        // the framing of each record
  std::string name{};          // for error messages
  KeyFields key_fields{};
};

// Registers the schema file unless the sink is only checked. Blocks. Throws Retry or SchemaError.
SinkSchema resolve_sink_schema(RegistryApi& api, const Settings& settings, const FormatSink& sink);

}  // namespace shoal::registry
