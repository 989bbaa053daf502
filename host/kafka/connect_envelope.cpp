#include "host/kafka/connect_envelope.hpp"

#include <fmt/core.h>

#include "shoal/detail/json_decoder.hpp"

namespace shoal::kafka {

std::string_view connect_schema_of(std::string_view bytes) {
  std::string_view schema;
  bool has_payload = false;
  try {
    detail::JsonParser in(bytes);
    if (in.next().kind != detail::Token::Kind::object) return {};
    for (std::uint64_t index = 0; in.has_member(0, index); ++index) {
      const std::string name(in.key());
      const std::string_view value = in.skip();
      if (name != "schema" && name != "payload") return {};
      if (name == "schema") schema = value;
      has_payload = has_payload || name == "payload";
    }
  } catch (const DecodeError&) {
    return {};
  }
  return has_payload && schema.starts_with('{') ? schema : std::string_view();
}

// plugins/registry/codecs converts these.
std::string_view encoded_type_of(std::string_view connect_schema) {
  for (const std::string_view name :
       {"org.apache.kafka.connect.data.Decimal", "org.apache.kafka.connect.data.Date",
        "org.apache.kafka.connect.data.Time", "org.apache.kafka.connect.data.Timestamp",
        "io.debezium.data.VariableScaleDecimal", "io.debezium.time.Date", "io.debezium.time.Time",
        "io.debezium.time.MicroTime", "io.debezium.time.NanoTime", "io.debezium.time.Timestamp",
        "io.debezium.time.MicroTimestamp", "io.debezium.time.NanoTimestamp", "io.debezium.time.MicroDuration",
        "io.debezium.time.NanoDuration"}) {
    if (connect_schema.find(fmt::format("\"{}\"", name)) != std::string_view::npos) return name;
  }
  return {};
}

}  // namespace shoal::kafka
