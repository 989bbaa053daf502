// An Avro schema and a value, which is converted in both directions.
#include "schema_laws.hpp"

namespace shoal::fuzz {

constexpr std::string_view every_type = R"({"type":"array","items":[
  {"type":"bytes","logicalType":"decimal","precision":40,"scale":2},
  {"type":"bytes","logicalType":"big-decimal"},
  {"type":"fixed","name":"U","size":16,"logicalType":"uuid"},
  {"type":"fixed","name":"D","size":12,"logicalType":"duration"},
  {"type":"long","logicalType":"local-timestamp-micros"}, {"type":"int","logicalType":"date"},
  {"type":"enum","name":"E","symbols":["a"]}, "boolean", "float",
  {"type":"record","name":"R","fields":[{"name":"b","type":"bytes","default":""},
    {"name":"n","type":["null","R","string","long","double",{"type":"map","values":"R"}]}]}]})";

void run(std::string_view input) {
  static const auto fallback = registry::compile_avro(every_type, {});
  check_schema(input, registry::compile_avro, fallback);
}

}  // namespace shoal::fuzz
